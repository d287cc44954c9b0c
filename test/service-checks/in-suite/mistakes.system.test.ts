import { once } from 'node:events'
import { readdirSync, rmSync } from 'node:fs'
import net from 'node:net'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED, sample } from '../../support/extended.ts'
import { sharedServer, startPostgres, startPostgresStandby } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { PASSWORD, project, sql, startPetrel } from './support.ts'

const RACY = ['node', 'set-ups/main.cjs', 'effects', 'racy']
const connectingTo = (url: string) => ({ ENCODED_ADDRESS: Buffer.from(url).toString('hex') })

/** Like PgBouncer, it makes up the process id of the greeting. */
async function startPooler(url: URL) {
  const pooler = net.createServer((client) => {
    const server = net.connect(Number(url.port), url.hostname)
    for (const socket of [client, server]) socket.on('error', () => {})
    client.pipe(server).on('end', () => client.end())
    server.on('data', (bytes: Buffer) => {
      const at = bytes.indexOf('K\0\0\0\x0c')
      if (at >= 0) bytes.writeUInt32BE(4_000_000_000, at + 5)
      client.write(bytes)
    })
  })
  await once(pooler.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void pooler.close())
  return Object.assign(new URL(url), { port: (pooler.address() as net.AddressInfo).port }).href
}

test('petrel test names the other test scripts if it has seen no request', async () => {
  const folder = temporaryFolder({ 'package.json': '{ "scripts": { "build": "", "test:watch": "", "test:e2e": "" } }' })
  const { stdout } = await startPetrel(folder, ['test', '--json', '--', 'true'], {}).ended
  expect(stdout).toContain('another script of package.json: test:e2e.')
})

test.each(sample(['{\n"exclude": ["//"],\n"ignore": ["a",]}', '{\n\n// why\n}'], 1))(
  'petrel test names the line of the mistake in %j',
  async (text) => {
    const { code, stderr } = await startPetrel(
      temporaryFolder({ 'petrel-test.json': text }),
      ['test', '--', 'true'],
      {},
    ).ended
    expect([code, stderr]).toEqual([64, expect.stringContaining('(line 3)')])
  },
)

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))

  test('reports a pattern that matches no route, and saves its result without a package.json', async () => {
    const shop = await project(server())
    rmSync(join(shop.folder, 'package.json'))
    const result = await shop.check('', RACY, ['--exclude', '/take/', '--exclude', '/taek'])
    expect(result).toMatchObject({ findings: [], outcome: { unmatchedPatterns: ['/taek'] } })
    expect((await shop.start(['findings']).ended).stderr).not.toContain('has no result')
    const { stderr } = await shop.check('', ['true'], ['--route', '/taek'])
    expect(stderr).toMatch(/"\/taek" matches no route of the previous check\n.*running the tests/)
  })

  test.runIf(EXTENDED)('names a pooler', async () => {
    const shop = await project(server())
    const result = await shop.check('', RACY, [], connectingTo(await startPooler(new URL(shop.url))))
    expect(result).toMatchObject({ code: 2, suite: 'passed', obstacles: ['pooler'] })
  })

  test.runIf(EXTENDED)('names a standby', async () => {
    const shop = await project(server())
    const STANDBY_URL = shop.url.replace(server(), await startPostgresStandby(server()))
    const result = await shop.check('', [...RACY.slice(0, -1), 'standby'], [], { STANDBY_URL })
    expect(result).toMatchObject({ code: 2, suite: 'passed', obstacles: ['standby'] })
  })

  test.runIf(EXTENDED)('names the way out of row security', async () => {
    const shop = await project(server())
    await sql(
      shop.url,
      `CREATE ROLE fenced LOGIN PASSWORD '${PASSWORD}' IN ROLE pg_read_all_data, pg_write_all_data;
      ALTER TABLE stock ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON stock USING (id = 1)`,
    )
    const { record } = await shop.check('', RACY, [], connectingTo(shop.url.replace('//postgres', '//fenced')))
    expect(record.problems.join()).toContain('ALTER ROLE "fenced" BYPASSRLS')
  })

  test.runIf(EXTENDED)('names the limit of a body', async () => {
    const { record } = await (
      await project(server())
    ).check('', ['node', 'set-ups/flow.spec.cjs'], [], { FLOW: 'large-body' })
    expect(record.problems.join()).toContain('1 MiB')
  })

  test.each(sample(['SIGHUP', 'SIGQUIT', 'SIGTERM', 'SIGKILL'] as const, 1))(
    'leaves no copy or folder after %s',
    async (signal) => {
      const shop = await project(server())
      const TMPDIR = temporaryFolder({})
      const { child, ended } = shop.start(['test', '--', ...RACY], { TMPDIR })
      await expect.poll(shop.copies).toBe(1)
      child.kill(signal)
      await ended
      if (signal === 'SIGKILL') await shop.check('', RACY, [], { TMPDIR })
      expect([await shop.copies(), readdirSync(TMPDIR).filter((name) => name.startsWith('petrel'))]).toEqual([0, []])
    },
  )
})
