import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { packPayload, unpackPayload } from '../../../runner/tokens/payload.ts'
import { readToken, writeToken } from '../../../runner/tokens/token.ts'
import { raftKv } from '../../../scenarios/raft-kv.ts'
import type { Fault } from '../../../sim/faults/faults.ts'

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

test('the second upgrade of a node in a v7 token is a rollback, unless another restart has overtaken one', () => {
  const upgrade = (id: number, node: string, atMs: number, restartAfterMs = 10): Fault => ({
    id,
    kind: 'kill',
    node,
    atMs,
    restartAfterMs,
    upgrade: true,
  })
  const thrice = [upgrade(1, 'n1', 100), upgrade(2, 'n1', 200), upgrade(3, 'n1', 300)]
  const overtaken = [upgrade(4, 'n2', 100, 500), upgrade(5, 'n2', 200)]
  const payload = packPayload({ ...unpackPayload(tokenOf('75094801').split('.')[3]!), a: [...thrice, ...overtaken] })
  const changesIn = (version: string): readonly string[] =>
    readToken(raftKv, `${version}.raft-kv.3.${payload}`).plan.faults.map(
      (fault) => ['upgrade', 'rollback'].find((change) => change in fault) ?? 'none',
    )
  expect(changesIn('v7')).toEqual(['upgrade', 'rollback', 'upgrade', 'none', 'upgrade'])
  expect(new Set(changesIn('v8'))).toEqual(new Set(['upgrade']))
})

test('a token of a later version is refused', () => {
  expect(() => readToken(raftKv, tokenOf('4450c0d').replace('v1', 'v9'))).toThrow('this release reads v1 to v8')
})
