/** The schemas that `petrel record` dumps from MySQL and MongoDB, in the check that it writes. */
import { readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { createConnection } from 'mysql2/promise'
import { expect, test } from 'vitest'
import { mysqlClient } from '../../../stores/databases/mysql/client.ts'
import { parseDatabaseUrl } from '../../../stores/databases/stores.ts'
import { installInto } from '../../cli/support/projects.ts'
import { startPetrel } from '../../service-checks/in-suite/support.ts'
import { ROOT } from '../../support/compiler.ts'
import { MONGODB_BIN, MYSQL_BINS } from '../../support/databases.ts'
import { startMongodb, startMysql } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

/** `setUp` defines `use`, which throws unless the database has the whole schema. The service calls it before it listens. */
async function record(driver: string, setUp: string, url: string) {
  const folder = temporaryFolder({
    'package.json': JSON.stringify({ type: 'module', dependencies: { [driver]: '*' } }),
    'server.js': `import { createServer } from 'node:http'
      const url = globalThis.testUrl ?? process.env.DATABASE_URL
      ${setUp}
      await use()
      export const server = createServer((_, response) => use().then(() => response.end())).listen(process.env.PORT ?? 0)`,
    'suite.js': `globalThis.testUrl = atob('${btoa(url)}')
      const { server, inTransaction } = await import('./server.js')
      const post = () => fetch('http://127.0.0.1:' + server.address().port + '/uses', { method: 'POST' })
      await post()
      await inTransaction?.(post)
      process.exit(0)`,
  })
  installInto(folder)
  symlinkSync(join(ROOT, 'node_modules', driver), join(folder, 'node_modules', driver))
  const variables = { PETREL_MONGODB_BIN: MONGODB_BIN, ...(driver === 'mongodb' && { DATABASE_URL: url }) }
  const { stderr } = await startPetrel(folder, ['record', '--', 'node', 'suite.js'], variables).ended
  return { stderr, check: readFileSync(join(folder, 'journeys/check.mjs'), 'utf8') }
}

test.skipIf(MYSQL_BINS.length === 0)(
  'MySQL, with a password that only the test knows',
  { timeout: 300_000 },
  async () => {
    const serverUrl = await startMysql()
    const root = await createConnection({ uri: serverUrl, multipleStatements: true })
    await root.query(
      `CREATE DATABASE shop; FLUSH PRIVILEGES; CREATE USER app@localhost IDENTIFIED BY 'planted-password'; GRANT ALL ON *.* TO app@localhost`,
    )
    await root.end()
    const url = `${serverUrl.replace('root', 'app:planted-password')}/shop`
    // On MySQL 8 and later, this first login differs from those after it.
    const app = await mysqlClient.connect(parseDatabaseUrl(url)!)
    await app.query(`
    CREATE TABLE a_lines (id serial, z bigint unsigned, n int); CREATE TABLE z_orders (id serial); ALTER TABLE a_lines ADD FOREIGN KEY (z) REFERENCES z_orders (id);
    CREATE TABLE knex_migrations (name text, at datetime); INSERT INTO knex_migrations VALUES ("it's", now());
    CREATE VIEW z_view AS SELECT n FROM a_lines; CREATE VIEW a_view AS SELECT n FROM z_view;
    CREATE TRIGGER fill BEFORE INSERT ON a_lines FOR EACH ROW BEGIN SET NEW.n = 1; SET NEW.n = NEW.n + 1; END`)
    await app.close()
    const setUp = `const db = await (await import('mysql2/promise')).createConnection(url)
    export const inTransaction = (work) => db.query('BEGIN').then(work)
    const use = async () => (await db.query('INSERT INTO a_lines () VALUES ()'), (await db.query('SELECT 1 FROM a_view, knex_migrations WHERE n = 2'))[0][0][1])`
    const { stderr, check } = await record('mysql2', setUp, url)
    expect(stderr).toMatch(/^petrel: 1 request ran inside a transaction[^]*fixtures hold[^]*The service starts/)
    expect(check).toMatch(/mysql\(\{ user: 'app', database: 'shop', schema: .*schema\.mysql\.sql/)
  },
)

test.skipIf(MONGODB_BIN === '')('MongoDB, with an index that only the tests create', { timeout: 300_000 }, async () => {
  const setUp = `const users = (await (await import('mongodb')).MongoClient.connect(url)).db().collection('users')
    if (globalThis.testUrl) await users.createIndex({ name: 1 }, { unique: true })
    const use = async () => (await users.indexes())[1].name`
  const { stderr, check } = await record('mongodb', setUp, `${await startMongodb()}/shop`)
  expect([stderr, check]).toEqual([
    expect.stringContaining('The service starts'),
    expect.stringContaining('unique: true'),
  ])
})
