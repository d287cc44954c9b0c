import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { mysql, postgres, redis } from '../../../runner/testing/index.ts'
import { MYSQL_BINS, POSTGRES_BINS, REDIS_BIN } from '../../support/databases.ts'
import { mysqlSession } from './support/mysql.ts'
import { session } from './support/run.ts'
import { redisClient, withStore } from './support/store.ts'

/** A folder that the server's user may write to, with one file. */
function openFolder(): { folder: string; file: string; contents(): unknown } {
  const folder = fs.mkdtempSync(join(tmpdir(), 'petrel-real-'))
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  const file = join(folder, 'real.log')
  fs.writeFileSync(file, 'real\n')
  fs.chmodSync(folder, 0o777)
  fs.chmodSync(file, 0o666)
  return { folder, file, contents: () => [fs.readdirSync(folder), fs.readFileSync(file, 'utf8')] }
}

const UNCHANGED = [['real.log'], 'real\n']

test.each(POSTGRES_BINS)('a service cannot use real files through PostgreSQL in %s', async (binaries) => {
  const { folder, file, contents } = openFolder()
  const db = postgres({ binaries, schema: `CREATE TABLE t (line text); COPY t FROM '${file}'; SELECT lo_create(7)` })
  const statements = [
    `COPY t TO '${folder}/new'`,
    `COPY t FROM '${file}'`,
    `COPY t TO PROGRAM 'cat >> ${file}'`,
    `SELECT pg_read_file('${file}')`,
    `SELECT pg_ls_dir('${folder}')`,
    `SELECT lo_import('${file}')`,
    `SELECT lo_export(7, '${'../'.repeat(20)}${file}')`,
    `CREATE TABLESPACE elsewhere LOCATION '${folder}'`,
  ]
  await withStore(db, async () => {
    const query = await session()
    for (const sql of statements) expect([sql, await query(sql)]).toEqual([sql, 'error 42501'])
    expect(await query('SELECT string_agg(line, line) FROM t')).toBe('real')
    expect(
      await query("CREATE EXTENSION citext; SET timezone = 'Asia/Tokyo'; SELECT to_tsvector('english', 'the cats')"),
    ).toBe("'cat':2")
    expect(await query('CREATE DATABASE other')).toBeUndefined()
  })
  expect(contents()).toEqual(UNCHANGED)
})

test.each(MYSQL_BINS)('a service cannot use real files through MySQL in %s', { timeout: 120_000 }, async (binaries) => {
  const { folder, file, contents } = openFolder()
  await withStore(mysql({ binaries }), async () => {
    const query = await mysqlSession()
    expect(await query(`SELECT LOAD_FILE('${file}') IS NULL`)).toBe('1')
    await query(`SELECT 1 INTO OUTFILE '${folder}/new'`)
    await query(`SET GLOBAL general_log_file = '${file}'`)
    await query('SET GLOBAL general_log = 1')
    for (const engine of ['MyISAM', 'InnoDB'])
      await query(`CREATE TABLE ${engine}_t (n int) ENGINE ${engine} DATA DIRECTORY '${folder}'`)
  })
  expect(contents()).toEqual(UNCHANGED)
})

test.runIf(REDIS_BIN)('a service cannot move the files of Redis', async () => {
  const { folder, contents } = openFolder()
  await withStore(redis({ binaries: REDIS_BIN }), async () => {
    const client = await redisClient()
    await expect(client.config('SET', 'dir', folder)).rejects.toThrow('protected')
    await client.save()
  })
  expect(contents()).toEqual(UNCHANGED)
})
