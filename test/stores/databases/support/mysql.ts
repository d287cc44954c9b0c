import { type ConnectionOptions, createConnection } from 'mysql2/promise'

export type MysqlSession = (sql: string) => Promise<string>

/** Each query gives its values joined by commas, the number of rows that it affected, or the code of its error. */
export async function mysqlSession(options: ConnectionOptions = {}): Promise<MysqlSession> {
  const connection = await createConnection({
    host: 'db',
    user: 'root',
    database: 'test',
    rowsAsArray: true,
    ...options,
  })
  connection.on('error', () => {})
  return (sql) =>
    connection.query(sql).then(
      ([result]) => (Array.isArray(result) ? result.join() : `affected ${result.affectedRows}`),
      (error: Error & { code?: string }) => error.code ?? error.message,
    )
}
