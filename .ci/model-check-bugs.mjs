// Model-checks planted bugs without any bound, for one CPU minute each. Without names, it takes the gallery's flaws and
// all bugs of Raft, the DHT and Chord, which takes about an hour.
//
//     [CPU_SECONDS=60] [CONFIG=FILE] node .ci/model-check-bugs.mjs BUILD [SCENARIO:BUG...]
import { spawnSync } from 'node:child_process'
import { join, resolve } from 'node:path'

const CPU_SECONDS = Number(process.env.CPU_SECONDS ?? 60)
/** The shell's status for SIGKILL, with which the kernel enforces the limit. */
const KILLED = 137
const SYSTEMS = new Set(['raft-kv', 'dht-kv', 'chord'])
const [root, ...names] = process.argv.slice(2)
const cli = resolve(root, 'dist/cli.js')
const config = resolve(process.env.CONFIG ?? join(root, 'examples/protocol-flaws/petrel.config.ts'))

/** The result is undefined if the command has used up its CPU time. */
function petrel(args) {
  const script = `ulimit -t ${CPU_SECONDS}; TIMEFORMAT='%U %S'; time "$@"`
  const command = [process.execPath, cli, ...args, '--config', config, '--json']
  const { stdout, stderr, status } = spawnSync('bash', ['-c', script, 'bash', ...command], {
    encoding: 'utf8',
    maxBuffer: Infinity,
  })
  const [user, system] = stderr.trim().split('\n').at(-1).split(' ').map(Number)
  const cpuSeconds = user + system
  if (stdout === '' && status !== KILLED) throw new Error(stderr)
  return { result: stdout === '' ? undefined : JSON.parse(stdout), cpuSeconds }
}

function describe(result) {
  if (result?.verdict !== 'violated') return `missed (${result?.verdict ?? 'out of time'})`
  const { secondPass, depth, token, violation } = result
  const how = secondPass === undefined ? `at depth ${depth}` : `with --deviations ${secondPass.deviations}`
  const replay = token === undefined ? 'no token' : petrel(['replay', token]).result?.outcome
  return `found ${how} (${violation.property}), replay: ${replay}`
}

function listBugs() {
  const { scenarios } = petrel(['list']).result
  const isListed = (name, id) => SYSTEMS.has(name) || id === 'flaw'
  return scenarios.flatMap(({ name, bugs }) =>
    bugs.filter(({ id }) => isListed(name, id)).map(({ id }) => `${name}:${id}`),
  )
}

for (const name of names.length > 0 ? names : listBugs()) {
  const [scenario, bug] = name.split(':')
  const { result, cpuSeconds } = petrel(['run', scenario, '--exhaustive', '--jobs', '1', '--bug', bug])
  process.stdout.write(`${name}: ${describe(result)}, ${cpuSeconds.toFixed(1)} CPU s\n`)
}
