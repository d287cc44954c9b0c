import type { Step } from '../../script/step.ts'

/** The errors of PostgreSQL and MySQL for a table or a column that does not exist, as their protocols have them. */
const SCHEMA_ERROR = /\0C42(?:P01|703)\0M([^\0]+)|#42S(?:02|22)([ -~]+)/
/** An error is a short message, and a large result is not worth reading. */
const MAX_ERROR_BYTES = 2000

/** What a database says in this step if the service has used a table or a column that its schema lacks. */
export function schemaErrorIn({ message }: Step): string | undefined {
  if (message?.isResponse !== true || message.sizeBytes > MAX_ERROR_BYTES) return undefined
  const text = message.flow.segments
    .map(({ bytes }) => Buffer.from(bytes.subarray(0, MAX_ERROR_BYTES)).toString())
    .join('')
  const [, ofPostgres, ofMysql] = SCHEMA_ERROR.exec(text) ?? []
  return ofPostgres ?? ofMysql
}
