// Follows the tutorial in a copy of its project, on any system. It needs DATABASE_URL and PETREL_POSTGRES_SERVER.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs'

const PETREL = 'node_modules/petrel/dist/cli.js'
const RACE = /race: POST \/cards\/:id\/payments \|\| POST \/cards\/:id\/payments/
const CRASH = /crash: api: /
const REPLAY = process.platform === 'win32' ? /\$env:PETREL_REPLAY='([^']+)'; node / : /PETREL_REPLAY=(\S+) node /

function node(args, exitCode, expected, variables = {}) {
  const file = openSync('output.txt', 'w')
  const { status } = spawnSync(process.execPath, args, {
    stdio: ['ignore', file, file],
    env: { ...process.env, ...variables },
  })
  closeSync(file)
  const output = readFileSync('output.txt', 'utf8')
  assert.ok(expected.test(output) && status === exitCode, `${args.join(' ')} exited with ${status}:\n${output}`)
  process.stdout.write(`ok: ${args.join(' ')}\n`)
  return output
}

function patch(file, text, replacement) {
  writeFileSync(file, readFileSync(file, 'utf8').replace(text, replacement))
}

const WORDS = ['two words', 'a&b', 'say "hi"']
writeFileSync('arguments.mjs', "console.log(process.argv.slice(2).join('|')); process.exitCode = 3")
node([PETREL, 'record', '--', 'node', 'arguments.mjs', ...WORDS], 3, new RegExp(WORDS.join('\\|')))

node([PETREL, 'test', '--', 'npm', 'test'], 1, RACE)
patch('app.mjs', 'SELECT balance FROM cards WHERE id = $1', '$& FOR UPDATE')
node([PETREL, 'test', '--', 'npm', 'test'], 0, /PASS/)

node([PETREL, 'record', '--', 'npm', 'test'], 0, /1 journey written/)
const [, token] = REPLAY.exec(node(['journeys/check.mjs'], 1, CRASH))
node(['journeys/check.mjs'], 1, /crashes with an uncaught error/, { PETREL_REPLAY: token })
patch('db.mjs', "db.on('error', console.error)", "$&.on('connect', (client) => client.on('error', console.error))")
node(['journeys/check.mjs'], 0, /multi-row\s+statements/)
