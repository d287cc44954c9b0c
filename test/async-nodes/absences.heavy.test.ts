import { join } from 'node:path'
import { expect, test } from 'vitest'
import { role } from '../../index.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { define, sweep } from './support.ts'

const outcomeOf = async (start, members = {}) => {
  const { verdict, reason } = await sweep(define({ device: role({ start, actions: { idle() {} }, ...members }) }), 2)
  return reason ?? verdict
}

test('code that looks for the Web Locks of Node gets no pass, unless production lacks them too', async () => {
  expect(await outcomeOf(() => ({ locks: navigator.locks }))).toContain('looked for navigator.locks')
  expect(await outcomeOf(() => Object.assign(navigator, { locks: undefined }).locks)).toBe('ok')
})

test('code that ignores a missing executable gets no pass, until it has a stand-in', async () => {
  const convert = async (node) => void (await node.import('node:child_process')).spawn('ffmpeg').on('error', () => {})
  expect(await outcomeOf(convert)).toMatch(/found no executable "ffmpeg".*commands/)
  expect(await outcomeOf(convert, { commands: { ffmpeg: './systems/library.mjs' } })).toBe('ok')
})

test.each([
  ['payments', /api found no host "payments".*add a service/],
  ['payments.invalid', /^ok$/],
])('a service that ignores the failed lookup of %s', async (host, outcome) => {
  const source = `require('node:dns').lookup('${host}', () => {}); setInterval(() => {}, 60_000)`
  const services = { api: { run: join(temporaryFolder({ 'api.cjs': source }), 'api.cjs') } }
  const { verdict, reason } = await sweep(
    define({ device: role({ start() {}, actions: { idle() {} } }) }, { services }),
    2,
  )
  expect(reason ?? verdict).toMatch(outcome)
})
