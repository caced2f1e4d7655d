SET 'millrace.on-eror' = 'fail';
