import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { packPayload, unpackPayload } from '../../../runner/tokens/payload.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'

const tokenOf = (release: string): string =>
  readFileSync(new URL(`../../released/${release}/tokens/R14.token`, import.meta.url), 'utf8').trim()

test.each([
  ['v1', '4450c0d'],
  ['v2', 'eadc9f56'],
  ['v7', '75094801'],
])('a %s token is written again as v8, with the same plan', (version, release) => {
  expect(tokenOf(release)).toMatch(new RegExp(`^${version}\\.`))
  const content = readToken(raftKv, tokenOf(release))
  const written = writeToken(raftKv, content)
  expect(written).toMatch(/^v8\./)
  expect(readToken(raftKv, written)).toEqual(content)
})

test('the settings of a v7 token no longer decide the socket rules', () => {
  expect(unpackPayload(tokenOf('75094801').split('.')[3]!).s).toHaveProperty('socketRules')
  expect(readToken(raftKv, tokenOf('75094801')).plan.settings).not.toHaveProperty('socketRules')
})

test.each([
  ['v3', {}, false],
  ['v4', {}, true],
  ['v5', { v: 'v3' }, false],
  ['v5', { v: 'v4' }, true],
  ['v8', { t: { random: true } }, true],
])('whether a %s token with %j is of a script test: %s', (version, fields, isScript) => {
  const payload = packPayload({ ...unpackPayload(tokenOf('eadc9f56').split('.')[3]!), ...fields })
  const { plan } = readToken(raftKv, `${version}.raft-kv.3.${payload}`)
  expect(plan.script !== undefined).toBe(isScript)
})

test('a token of a later version is refused', () => {
  expect(() => readToken(raftKv, tokenOf('4450c0d').replace('v1', 'v9'))).toThrow('this release reads v1 to v8')
})
