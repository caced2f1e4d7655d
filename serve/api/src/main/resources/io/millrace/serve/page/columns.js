// How the values of a table's columns are written.

const NUMBER = /^(TINYINT|SMALLINT|INT|INTEGER|BIGINT|FLOAT|DOUBLE|DECIMAL|NUMERIC|DEC)\b/i;
const TIME = /^(TIMESTAMP|TIMESTAMP_LTZ)\b/i;
// How PostgreSQL's plain numeric is stored.
const WITHOUT_SCALE = /^DECIMAL\(38, 18\)/;
const IDENTIFIER = /(^|_)(id|no|nr|code|year|number|customer|invoice|port)$/i;

const IN_QUERIES = { STRING: "text", CHAR: "text", VARCHAR: "text", TINYINT: "smallint", INT: "integer", INTERVAL: "bigint", FLOAT: "real", DOUBLE: "double precision",
  DECIMAL: "numeric", BYTES: "bytea", BINARY: "bytea", VARBINARY: "bytea", TIMESTAMP_LTZ: "timestamptz", ROW: "json", MAP: "json", MULTISET: "json", VARIANT: "json", RAW: "json" };

/** The type of a table's column as queries name it. They are in PostgreSQL's dialect in every project. */
export function typeText(stored) {
  const type = stored.replaceAll(" NOT NULL", "");
  const element = /^ARRAY<(.*)>$/.exec(type)?.[1];
  if (element) return /^(ARRAY|ROW|MAP)</.test(element) ? "json" : `${typeText(element)}[]`;
  const [, name, digits] = /^([A-Z_]*)(\(.*?\))?/.exec(type);
  const keepsDigits = /^(DECIMAL|TIME)/.test(name) && !WITHOUT_SCALE.test(type);
  return name ? (IN_QUERIES[name] ?? name.toLowerCase()) + (keepsDigits ? (digits ?? "") : "") : type;
}

/** A number that names something (a key, an id) is written plainly, others with separators and their scale. */
export function describe(column, table) {
  const decimal = /^(?:DECIMAL|NUMERIC|DEC)\(\d+, ?(\d+)\)/i.exec(column.type);
  const number = NUMBER.test(column.type);
  const plain = table.primaryKey.includes(column.name) || IDENTIFIER.test(column.name);
  const digits = decimal ? Number(decimal[1]) : null;
  const format = digits !== null ? new Intl.NumberFormat("en", { minimumFractionDigits: WITHOUT_SCALE.test(column.type) ? 0 : digits, maximumFractionDigits: digits }) : new Intl.NumberFormat("en", { maximumFractionDigits: 3 });
  return { name: column.name, type: column.type, number, time: TIME.test(column.type), format: plain && digits === null ? null : format };
}

export function columnText(column, value) {
  if (value === null || value === undefined) return "–";
  if (column?.number && column.format && !Number.isNaN(Number(value))) return column.format.format(typeof value === "string" && /^-?\d+$/.test(value) ? BigInt(value) : Number(value));
  if (column?.time) return String(value).replace("T", " ").replace(/(:\d\d):00(\.0+)?Z?$/, "$1");
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}
