// Requests to the API. A refusal is thrown with the server's message and hint.

const written = new WeakMap();

/** Numbers with more digits than JavaScript has stay text, and all remember how they were written, where the browser tells. */
export function exact(key, value, context) {
  if (typeof value !== "number" || !context?.source || context.source === String(value)) return value;
  written.set(this, (written.get(this) ?? new Map()).set(key, context.source));
  return !Number.isSafeInteger(value) && /^-?\d+$/.test(context.source) ? context.source : value;
}

/** A field as the server wrote it: 12.50 and 12.5 are different keys. */
export const keyText = (row, name) => written.get(row)?.get(String(name)) ?? (typeof row[name] === "object" ? JSON.stringify(row[name]) : String(row[name]));

/** Without the values that say nothing. */
export const given = (values) => Object.fromEntries(Object.entries(values).filter(([, value]) => value !== null && value !== undefined && value !== ""));

export const get = (path, query, signal) => request(`${path}?${new URLSearchParams(given(query))}`, { signal });
export const post = (path, body, signal) => request(path, posting(body, signal));
export const remove = (path) => request(path, { method: "DELETE" });

const posting = (body, signal) => ({ method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body), signal });

const send = (url, options) => fetch(url, options).catch((error) => {
  throw error.name === "AbortError" ? error : Object.assign(new Error("Millrace is not responding."), { isUnreachable: true });
});

const request = async (url, options) => json(await send(url, options));

async function json(answer) {
  const body = answer.headers.get("Content-Type")?.includes("json") ? JSON.parse(await answer.text(), exact) : null;
  if (answer.ok && body) return body;
  throw Object.assign(new Error(body?.error?.message ?? `The server responded with status ${answer.status}.`), { hint: body?.error?.hint });
}

/** Resolves to {body, tag}, or to null if the resource still has the tag. */
export async function getIfChanged(url, tag, signal) {
  const answer = await send(url, { signal, headers: tag ? { "If-None-Match": tag } : {} });
  return answer.status === 304 ? null : { body: await json(answer), tag: answer.headers.get("ETag") };
}

/** All rows of a query as CSV, in a Blob, which browsers keep on disk if it is large. */
export async function csvOf(sql, parameters) {
  const answer = await send("/api/sql?format=spreadsheet", posting({ sql, parameters, limit: "all" }));
  if (!answer.ok) return json(answer);
  return answer.blob().catch(() => {
    throw Object.assign(new Error("The download broke off, so no file was saved."), { hint: "The query failed at a later row, the connection was lost, or the browser has no room for the file. With curl, the last line of the file gives the reason." });
  });
}

/** Does something now and a second after each time, until the signal ends it; a hidden page rests. */
export async function repeat(work, signal) {
  await work();
  while (!signal.aborted) {
    await new Promise((wake) => setTimeout(wake, 1000));
    if (!signal.aborted && !document.hidden) await work();
  }
}
