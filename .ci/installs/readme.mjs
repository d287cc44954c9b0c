// Runs the commands of the installed package's README in a copy of the tutorial's project.
// Usage: node readme.mjs [pnpm]. It needs DATABASE_URL.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'

/** A command that runs until it is interrupted gets Ctrl+C when it has printed `output`. */
const EXPECTED = {
  'npx petrel run': { exitCode: 0, output: /PASS.*1,?000/ },
  'npm test': { exitCode: 0, output: /fail 0/ },
  'npx petrel run raft-kv --bug R19 --bail': { exitCode: 1, output: /VIOLATED linearizable[^]*shrunk: / },
  'npx petrel replay raft-kv --bug R19 --seed 1': { exitCode: 1, output: /FAIL: this seed has a violation/ },
  'npx petrel demo': { exitCode: 1, output: /duplicate on retry/ },
  // Without a terminal, a lesson can only be printed.
  'npx petrel learn 3': { exitCode: 0, output: /vote/, flags: ['--auto'] },
  'npx petrel test -- npm test': { exitCode: 1, output: /lost update/ },
  'npx petrel record -- npm test': { exitCode: 0, output: /1 journey written/ },
  'node journeys/check.mjs': { exitCode: 1, output: /crashes with an uncaught error/ },
  'npx petrel init --service': { exitCode: 0, output: /\.test\./ },
  'npx petrel up raft-kv': { output: /leads in term/, runsUntilInterrupted: true },
}

const usesPnpm = process.argv[2] === 'pnpm'
const readme = readFileSync('node_modules/petrel/README.md', 'utf8')
const commands = [...readme.matchAll(/^```sh.*\n([^`]*)```/gm)]
  .flatMap(([, block]) => block.trim().split('\n'))
  .map((line) => line.replace(/^npm ci && |\s+#.*/g, ''))
  .filter((command) => !command.startsWith('npm install'))
assert.deepEqual(commands, Object.keys(EXPECTED))

async function check(command, { exitCode, output, flags = [], runsUntilInterrupted = false }) {
  const child = spawn([command, ...flags].join(' '), { shell: true, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
  let printed = ''
  let wasInterrupted = false
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => {
      printed += text
      if (runsUntilInterrupted && !wasInterrupted && output.test(printed))
        wasInterrupted = process.kill(-child.pid, 'SIGINT')
    })
  const [status] = await once(child, 'close')
  const hasEndedAsExpected = runsUntilInterrupted ? wasInterrupted : status === exitCode
  assert.ok(hasEndedAsExpected && output.test(printed), `${command} exited with ${status}:\n${printed}`)
  process.stdout.write(`ok: ${command}\n`)
}

for (const command of commands) {
  const typed = usesPnpm ? command.replaceAll(/\bnpm /g, 'pnpm ').replace('npx ', 'pnpm exec ') : command
  await check(typed, EXPECTED[command])
}

const [, machine] = /^```ts counter\.ts\n([^`]*)```/m.exec(readme)
writeFileSync('counter.ts', machine)
const compiler = new URL('../../node_modules/typescript/bin/tsc', import.meta.url).pathname
await check(`node ${compiler} --noEmit --strict --module nodenext --types node counter.ts`, {
  exitCode: 0,
  output: /^$/,
})
