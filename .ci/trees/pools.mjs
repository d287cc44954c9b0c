import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { simulation } from 'petrel/testing'

for (const POOL of ['piscina', 'workerpool', 'jest-worker'])
  test(`${POOL} replaces a thread that has ended`, () => {
    const real = execFileSync(process.execPath, ['service.cjs', 'print'], { env: { POOL }, encoding: 'utf8' })
    assert.equal(JSON.parse(real).at(-1), 6)
    return simulation({ services: { api: { run: './service.cjs', env: { POOL } } }, runs: 10 }, async () => {
      assert.equal(await (await fetch('http://api:3000')).text(), real)
    })
  })
