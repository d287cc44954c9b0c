/**
 * Runs the commands of each system's page and of the page on containers, as printed. That needs the default ports and
 * the examples' addresses, which are free in the engine's private network. The docs tests run `petrel run`.
 */
import { once } from 'node:events'
import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { blocksOf } from '../../docs/blocks.ts'
import { spawn } from '../../support/child-process.ts'
import { ROOT } from '../../support/compiler.ts'
import { LONG, openTerminal, PATIENT, RUNS_ALL, type Terminal } from './deployed.ts'

/** The commands that keep running, and what each prints once it is ready. */
const SERVERS: readonly (readonly [command: RegExp, ready: RegExp])[] = [
  [/petrel up raft-kv/, /leads in term/],
  [/petrel up dht-kv/, /(is a member[^]*){3}/],
  [/petrel up distrisearch.*--restore/, /restored from/],
  [/petrel up distrisearch/, /^(?=[^]*has stored the)(?=([^]*?is a member){4})/],
  [/petrel up/, /gateway +is up/],
  [/node distrisearch/, /is member/],
  [/--http/, /until Ctrl-C/],
  [/every=/, /^/],
]

const SEARCH = 'petrel client distrisearch'
const OTHER_HOST = '--address 10.0.0.1:8080'

/** What a page assumes that the reader has done, by the command that needs it. */
const PREPARATIONS: readonly (readonly [command: RegExp, preparations: readonly string[]])[] = [
  [
    /--folder ~\/Documents/,
    ['mkdir -p Documents/birds && echo a storm petrel | tee Documents/birds/petrel.md notes.txt'],
  ],
  // While a ring forms, it may answer "try again". A reader takes longer than that to open another terminal.
  [/client dht-kv set/, ['until petrel client dht-kv set probe 1; do sleep 1; done']],
  [/get n1\//, [`${SEARCH} put notes.txt birds/petrel.pdf`]],
  [
    /--seeds https:..10.0.0.1:8080 --folder/,
    [
      'mkdir Reports',
      'cp petrel-data/distrisearch/configuration/access.key .',
      'petrel node distrisearch --host https://10.0.0.1:8080 --key access.key --data first-host --new-cluster',
    ],
  ],
  [
    /login ada --address/,
    [
      `${SEARCH} authority > authority.pem`,
      `${SEARCH} add-user ada ${OTHER_HOST} --key access.key`,
      `${SEARCH} put notes.txt ${OTHER_HOST} --key access.key`,
    ],
  ],
  [
    /checkpoint ~.saved$/,
    [`${SEARCH} put notes.txt plan.txt`, `${SEARCH} checkpoint saved`, `${SEARCH} checkpoint saved`],
  ],
]

/** The example downloads a watched file, which the test uploads instead. */
const WATCHED_EXAMPLE = 'get n1/'

async function startServer({ folder, environment }: Terminal, line: string, ready: RegExp): Promise<() => void> {
  const child = spawn('sh', ['-c', line], { cwd: folder, env: environment, detached: true })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk))
  const closed = once(child, 'close')
  onTestFinished(async () => {
    if (child.exitCode === null) process.kill(-child.pid!, 'SIGINT')
    await closed
  }, PATIENT.timeout)
  await expect.poll(() => output, PATIENT).toMatch(ready)
  return () => expect(child.exitCode, `${line}\n${output}`).toBeNull()
}

async function preparedTerminal(): Promise<Terminal> {
  const terminal = openTerminal()
  mkdirSync(join(terminal.folder, 'node_modules/.bin'), { recursive: true })
  await terminal.shell('ln -s "$(command -v petrel)" node_modules/.bin')
  await terminal.shell('for host in 1 2 3; do ip address replace 10.0.0.$host/32 dev lo; done')
  onTestFinished(async () => {
    await terminal.shell(
      'for file in */compose.yaml */*/compose.yaml; do [ ! -e "$file" ] || docker compose -f "$file" down --volumes; done',
    )
  }, LONG.timeout)
  return terminal
}

const SYSTEMS = ['raft-kv', 'dht-kv', 'distrisearch', 'coffee-shop', 'bike-rides']
const PAGES = [...SYSTEMS.map((name) => `systems/${name}/README.md`), 'docs/systems/containers.md']

test.runIf(RUNS_ALL).each(PAGES)('the commands of %s work as printed', LONG, async (path) => {
  const terminal = await preparedTerminal()
  const serverChecks: (() => void)[] = []
  const run = async (line: string, variables = ''): Promise<void> => {
    const [, ready] = SERVERS.find(([command]) => command.test(line)) ?? []
    if (ready === undefined) await terminal.shell(`yes 'long enough' | head -n 2 | { ${variables}${line}\n}`)
    else serverChecks.push(await startServer(terminal, line, ready))
  }
  const page = readFileSync(join(ROOT, path), 'utf8')
  // This network has no registry to install from.
  const blocks = blocksOf(page).filter(({ language, code }) => language === 'sh' && !code.includes('npm install'))
  expect(blocks).not.toEqual([])
  for (const { code } of blocks) {
    let variables = ''
    for (const printed of code.split('\n').filter((line) => /^\w/.test(line) && !line.includes('petrel run'))) {
      const line = printed.replace(WATCHED_EXAMPLE, 'get uploads/')
      const [, preparations = []] = PREPARATIONS.find(([command]) => command.test(printed)) ?? []
      for (const preparation of preparations) await run(preparation)
      await run(line, variables)
      if (line.startsWith('export ')) variables += `${line}\n`
    }
  }
  for (const check of serverChecks) check()
})
