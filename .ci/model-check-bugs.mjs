// Model-checks the gallery's flaws and Raft's numbered bugs, for one CPU minute each. This takes over half an hour.
//
//     [CPU_SECONDS=60] node .ci/model-check-bugs.mjs BUILD [NAME...]
import { spawnSync } from 'node:child_process'
import { join, resolve } from 'node:path'

const CPU_SECONDS = Number(process.env.CPU_SECONDS ?? 60)
const BOUNDS = '--operations 2 --timeouts 2 --power-losses 1 --depth 100 --max-states 100000000'
const [root, ...only] = process.argv.slice(2)
const cli = resolve(root, 'dist/cli.js')
const cwd = join(root, 'examples/protocol-flaws')

/** Returns undefined if the command has used up its CPU time. */
function petrel(args) {
  const limited = [
    '-c',
    `ulimit -t ${CPU_SECONDS}; exec "$@"`,
    'sh',
    process.execPath,
    cli,
    ...args.split(' '),
    '--json',
  ]
  const { stdout, stderr, signal } = spawnSync('sh', limited, { cwd, encoding: 'utf8' })
  if (signal === 'SIGKILL' || signal === 'SIGXCPU') return undefined
  if (stdout === '') throw new Error(stderr)
  return JSON.parse(stdout)
}

function check(name, model, bug) {
  if (only.length > 0 && !only.includes(name)) return
  const command = `run ${model} --exhaustive ${BOUNDS}`
  const result = petrel(`${command} --bug ${bug}`)
  if (result?.verdict !== 'violated')
    return process.stdout.write(`${name}: missed (${result?.verdict ?? 'out of time'})\n`)
  // A protocol that relies on clocks fails a model check even without its flaw.
  const control = petrel(`${command} --depth ${result.depth}`)?.verdict ?? 'out of time'
  process.stdout.write(
    `${name}: found at depth ${result.depth} in ${result.states} states; without the bug: ${control}\n`,
  )
}

const { scenarios } = petrel('list')
for (const { name, bugs } of scenarios)
  if (bugs.some(({ id }) => id === 'flaw')) check(name, `${name} --clients 2`, 'flaw')
const raftBugs = scenarios.find(({ name }) => name === 'raft-kv').bugs.filter(({ id }) => /^[A-Z]\d+$/.test(id))
for (const { id } of raftBugs) check(id, 'raft-kv --nodes 2 --clients 1 --duplicates 1', id)
