// Runs the commands of the installed package's README in a copy of the tutorial's project.
// Usage: node readme.mjs [pnpm]. It needs DATABASE_URL.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { check } from './check.mjs'

/** `printed` has the addresses that `petrel up` has chosen. */
async function takeTicket(printed) {
  const [url] = /http:\/\/127\.0\.0\.1:\d+/.exec(printed)
  await check(`curl --silent --fail --retry 5 --retry-connrefused -X POST ${url}/tickets`, {
    exitCode: 0,
    output: /^\d+\s*$/,
  })
}

/** The README's commands, in its order. */
const EXPECTED = {
  'npx petrel run': { exitCode: 0, output: /PASS.*1,?000/ },
  'npm test': { exitCode: 0, output: /fail 0/ },
  'npx petrel run --config tickets.ts': { exitCode: 0, output: /PASS tickets/ },
  'npx petrel up tickets --config tickets.ts': {
    output: /leads in term/,
    runsUntilInterrupted: true,
    meanwhile: takeTicket,
  },
  'npx vitest run orders.test.ts': { exitCode: 1, output: /VIOLATED exactly once[^]*PETREL_SEED=/ },
  'npx petrel run raft-kv --bug R19 --bail': { exitCode: 1, output: /VIOLATED linearizable[^]*shrunk: / },
  'npx petrel replay raft-kv --bug R19 --seed 1': { exitCode: 1, output: /FAIL: this seed has a violation/ },
  'npx petrel up raft-kv': { output: /leads in term/, runsUntilInterrupted: true },
  'npx petrel demo': { exitCode: 1, output: /duplicate on retry/ },
  'npx petrel test -- npm test': { exitCode: 1, output: /lost update/ },
  'npx petrel record -- npm test': { exitCode: 0, output: /1 journey written/ },
  'node journeys/check.mjs': { exitCode: 1, output: /crashes with an uncaught error/ },
  'npx petrel init --service': { exitCode: 0, output: /\.test\./ },
  // Without a terminal, a lesson can only be printed.
  'npx petrel learn 3': { exitCode: 0, output: /vote/, flags: ['--auto'] },
}

const usesPnpm = process.argv[2] === 'pnpm'
const readme = readFileSync('node_modules/petrel/README.md', 'utf8')
const commands = [...readme.matchAll(/^```sh.*\n([^`]*)```/gm)]
  .flatMap(([, block]) => block.trim().split('\n'))
  .map((line) => line.replace(/^npm ci && |\s+#.*/g, ''))
  // The package was packed before its installation.
  .filter((command) => command !== 'npm pack')
assert.deepEqual(commands, Object.keys(EXPECTED))

function saveExample(name) {
  const [, afterFence] = readme.split(`\`\`\`ts ${name}\n`)
  writeFileSync(name, afterFence.slice(0, afterFence.indexOf('```')))
}

saveExample('tickets.ts')
saveExample('orders.test.ts')
saveExample('counter.ts')

function asTyped(command) {
  return usesPnpm ? command.replaceAll(/\bnpm /g, 'pnpm ').replace('npx ', 'pnpm exec ') : command
}

for (const command of commands) {
  const { flags = [], ...expected } = EXPECTED[command]
  const line = [asTyped(command), ...flags].join(' ')
  await check(line, expected)
}

const [replayCommand] = /PETREL_SEED=.*/.exec(readme)
await check(asTyped(replayCommand), { exitCode: 1, output: /VIOLATED exactly once/ })

const compiler = new URL('../../node_modules/typescript/bin/tsc', import.meta.url).pathname
await check(`node ${compiler} --noEmit --strict --module nodenext --types node tickets.ts counter.ts orders.test.ts`, {
  exitCode: 0,
  output: /^$/,
})
