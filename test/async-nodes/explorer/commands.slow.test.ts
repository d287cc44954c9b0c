import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { petrel, petrelJson } from '../../cli/support/petrel.ts'
import { ROOT } from '../../support/compiler.ts'
import { sharedFolder } from '../../support/temp-folder.ts'

const folder = sharedFolder({
  'package.json': '{ "type": "module" }',
  'index.html': '<!doctype html><body><main></main><script src="/helpers.js"></script><script src="/form.js"></script>',
  'petrel.config.mjs': `import { defineAsyncScenario, role } from 'petrel'
const api = role({
  start(node) {
    const notes = []
    node.serve(async (request) => {
      if (request.url.endsWith('/tip')) return Response.json('A tip')
      if (request.method === 'GET') return Response.json(notes)
      const note = await request.json()
      if (!notes.some(({ key }) => key === note.key)) notes.push(note)
      return Response.json(note)
    })
  },
})
const define = (name, variant, known) => {
  const tab = role({ browser: 'default', page: './index.html', url: '/?variant=' + variant, explore: true })
  return defineAsyncScenario({ name, roles: { api, tab }, known })
}
export default {
  scenarios: [define('correct', 'correct'), define('lossy', 'clears at once'), define('accepted', 'clears at once', ['typed text'])],
}`,
})
for (const name of ['helpers.js', 'form.js']) cpSync(new URL(`pages/${name}`, import.meta.url), join(folder, name))
mkdirSync(join(folder, 'node_modules'))
symlinkSync(ROOT, join(folder, 'node_modules/petrel'))
symlinkSync(join(ROOT, 'node_modules/jsdom'), join(folder, 'node_modules/jsdom'))

const hashOf = ({ stdout }) => /trace hash (\w+)/.exec(stdout)[1]

test('a pass lists what was reached, and is the same in workers and shards', () => {
  const whole = petrel(folder, ['run', 'correct', '--jobs', '1'])
  expect(whole.stdout).toMatch(
    /screens +\/; \/#top\n +writes +POST \/api\/notes\n +compared +\d+ of \d+ kinds of change/,
  )
  expect(hashOf(petrel(folder, ['run', 'correct', '--jobs', '2', '--verify']))).toBe(hashOf(whole))
  const [, runs] = /(\d+) runs/.exec(whole.stdout)
  for (const shard of [1, 2]) {
    const part = petrelJson(folder, ['run', 'correct', '--runs', runs, '--shard', `${shard}/2`, '--jobs', '1'])
    writeFileSync(join(folder, `${shard}.json`), JSON.stringify(part))
  }
  const merged = petrel(folder, ['merge', '1.json', '2.json'])
  expect(hashOf(merged)).toBe(hashOf(whole))
  expect(merged.stdout).toContain('POST /api/notes')
})

test('a known failure passes', () => {
  expect(petrel(folder, ['run', 'accepted', '--jobs', '1'])).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/known +typed text/),
  })
})

test('a token replays the steps and the fault, and passes once the page is fixed', () => {
  const { stdout } = petrel(folder, ['run', 'lossy', '--bail', '--jobs', '1'])
  expect(stdout).toContain('tab fills the form and presses button "Add"')
  const [token] = /v8\.lossy\.\S+/.exec(stdout)
  const report = expect.stringContaining('a failed write keeps the typed text')
  expect(petrel(folder, ['replay', token])).toMatchObject({ status: 1, stdout: report })
  expect(petrel(folder, ['corpus', 'add', token]).status).toBe(0)
  const script = join(folder, 'form.js')
  writeFileSync(script, readFileSync(script, 'utf8').replace("variant === 'clears at once'", 'false'))
  expect(petrel(folder, ['corpus', 'run']).status).toBe(0)
})
