/** What leaves a check: the error, `onSummary`, the files of reports, the exports and the baseline. */
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inflateRawSync } from 'node:zlib'
import { expect, test, vi } from 'vitest'
import { unpack } from '../../../reports/run-page/unpacking.ts'
import { postgres } from '../../../runner/testing/index.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { petrel } from '../../cli/support/petrel.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { operationsProject } from '../script/project.ts'
import { useVerboseReports } from '../script/support.ts'
import { check } from './support/cases.ts'

useVerboseReports()

const SECRETS = { key: 'made-up-provider-key-Zebra', hash: 'made.up.old.hash', token: 'made.up.row.token' }
const APP = join(import.meta.dirname, 'apps/accounts.mjs')

async function textsIn(folder: string): Promise<string[]> {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name))
  const texts = paths.filter((path) => statSync(path).isFile()).map((path) => readFileSync(path, 'utf8'))
  const pages = await Promise.all(texts.flatMap((text) => /id="data">([^<]+)/.exec(text)?.[1] ?? []).map(unpack))
  return [...texts, ...pages.map((page) => JSON.stringify([page.data, page.texts]))]
}

test.runIf(POSTGRES_BINS.length > 0)(
  'findings are data in every format, and none has a secret',
  { timeout: 300_000 },
  async () => {
    vi.stubEnv('LC_ALL', 'C.UTF-8')
    const schema = `CREATE TABLE users (id int PRIMARY KEY, password_hash text, api_token text, changes int);
    CREATE TABLE 订单 (signer text); INSERT INTO users VALUES (1, '${SECRETS.hash}', '${SECRETS.token}', 0)`
    const post = (path: string) => () => fetch(`http://api${path}`, { method: 'POST' })
    const { report, findings, summary } = await check({
      services: {
        db: postgres({ schema, binaries: POSTGRES_BINS[0] }),
        api: { run: APP, env: { PROVIDER_API_KEY: SECRETS.key, REGISTER: '1' } },
      },
      operations: { password: post('/password'), broken: post('/broken') },
    })
    const location = { file: 'test/service-checks/search/apps/accounts.mjs', line: 9 }
    expect(findings).toMatchObject([{ id: 'race: password || password', location }, { id: 'half done: password' }])
    expect(summary.findings).toEqual(findings)
    expect(summary.faults.tried).toBeGreaterThan(0)
    expect(report).toMatch(
      /users\.password_hash[^]*订单: missing row[^]*the\s+provider\s+rejected\s+\[PROVIDER_API_KEY\]/,
    )

    const folder = process.env['PETREL_REPORT_DIR']!
    const exported: Record<string, string> = {}
    for (const reporter of ['terminal', 'json', 'junit', 'sarif', 'github'])
      exported[reporter] = (await petrelInProcess('.', ['findings', '--reporter', reporter])).stdout
    expect(JSON.parse(exported['json']!)).toMatchObject({
      verdict: 'violated',
      checks: [{ findings: [{ location }, {}] }],
    })
    expect(exported['junit']).toContain(`name="race: password || password" file="${location.file}" line="9"`)
    expect(exported['github']).toContain(`::error file=${location.file},line=9,title=`)
    expect(JSON.parse(exported['sarif']!).runs[0].results[0]).toMatchObject({
      ruleId: 'race',
      locations: [{ physicalLocation: { artifactLocation: { uri: location.file }, region: { startLine: 9 } } }],
    })

    const payloads = findings.map(({ token }) =>
      inflateRawSync(Buffer.from(token.split('.').at(-1)!, 'base64url').subarray(4)),
    )
    const outputs = [
      report,
      JSON.stringify(summary),
      ...Object.values(exported),
      ...payloads.map(String),
      ...(await textsIn(folder)),
    ]
    for (const secret of [...Object.values(SECRETS), '\x1b'])
      expect(
        outputs.filter((text) => text.includes(secret)).map((text) => text.substr(text.indexOf(secret) - 80, 160)),
      ).toEqual([])
  },
)

test(
  'accept lets a check pass until it has a new finding, and removes a finding that is fixed',
  { timeout: 300_000 },
  () => {
    const folder = operationsProject()
    const [config, baseline] = [join(folder, 'petrel.config.ts'), join(folder, 'petrel-baseline.json')]
    const run = () => petrel(folder, ['run', '--jobs', '1', '--json'])
    const accept = () => JSON.parse(petrel(folder, ['accept', '--json']).stdout).changes
    expect(petrel(folder, ['accept'])).toMatchObject({ status: 64, stderr: expect.stringContaining('Run your tests') })

    const { finding } = JSON.parse(run().stdout).failures[0]
    expect(finding).toMatchObject({
      id: 'repeated: pay',
      location: { file: 'src/api.ts' },
      remedies: [{ kind: 'idempotency-key' }],
    })
    const [{ added }] = accept()
    expect(added).toEqual(expect.arrayContaining(finding.known))

    const saved = JSON.parse(readFileSync(baseline, 'utf8'))
    saved.accepted['petrel.config.ts'].payment.push('lost: pay (kill)')
    writeFileSync(baseline, JSON.stringify(saved))
    expect(run().status).toBe(0)
    expect(accept()).toMatchObject([{ added: [], removed: ['lost: pay (kill)'] }])

    writeFileSync(config, readFileSync(config, 'utf8').replace('{ pay:', '{ charge:'))
    expect(run().status).toBe(1)
  },
)
