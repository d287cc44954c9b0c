import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrelInProcess } from './support/in-process.ts'
import { petrel, petrelJson } from './support/petrel.ts'

const solution = readFileSync(join(ROOT, 'test/nodejs/maelstrom/solutions/echo.js'), 'utf8')

test("a Maelstrom program's failure replays from its token until the program is fixed", { timeout: 120_000 }, () => {
  const folder = temporaryFolder({ 'echo.js': solution })
  const run = ['maelstrom', 'echo', './echo.js', '--runs', '1', '--no-shrink', '--json', '--', 'buggy']
  const [failure] = petrelJson(folder, run).failures
  expect(failure.summary).toContain('came back as')
  expect(petrel(folder, ['replay', failure.token])).toMatchObject({ status: 1 })
  writeFileSync(join(folder, 'echo.js'), solution.replace("=== 'buggy'", "=== 'never'"))
  const afterFix = petrel(folder, ['replay', failure.token])
  expect(afterFix).toMatchObject({ status: 0 })
  expect(afterFix.stdout).toContain('GONE')
})

test.each([
  [['eco', './echo.js'], 'Did you mean echo?'],
  [['echo', './eco.js'], 'There is no program ./eco.js'],
  [['broadcast', './echo.js', '--topology', 'star'], 'Unknown topology "star"'],
  [['txn-list-append', './echo.js', '--consistency', 'good'], 'Unknown isolation level "good"'],
  [['echo', './echo.js', '--node-count', '1'], 'use petrel maelstrom test'],
  [['test', '--bin', 'echo.js', '--concurrency', '2x'], '2n for two per node'],
  [['test', '--bin', 'echo.js', '--availability', '0,9'], 'total or a number from 0 to 1'],
  [['test', '--bin', 'echo.js', '--rate', '100000'], 'the limit is 1000000'],
  [['test', '--bin', 'echo.js', '--max-latency', '5'], 'lin-kv has no stable latency'],
  [['test', '--bin', 'node.py'], 'a .py file. Petrel simulates JavaScript'],
  [['test', '--bin', 'wrapper'], 'a script for /bin/sh'],
  [['test', '--bin', 'native'], 'GOOS=js GOARCH=wasm'],
  [['test', '--bin', 'other.wasm'], 'not built for GOOS=js'],
  [['test', '--bin', 'deno.js'], 'written for Deno'],
  [['test', '--bin', 'jsr.mjs'], 'written for Deno'],
  [['test', '--bin', 'url.js'], 'written for Deno'],
  [['test', '--bin', 'bun.js'], 'written for Bun'],
])('petrel maelstrom %j says what is wrong', async (given, words) => {
  const folder = temporaryFolder({
    'echo.js': solution,
    'node.py': 'import sys',
    wrapper: '#!/bin/sh\nnode echo.js',
    native: '\u007FELF\0',
    'other.wasm': '\0asm\u0001\0\0\0',
    'deno.js': 'Deno.stdin.readable',
    'jsr.mjs': 'import "jsr:@std/streams"',
    'url.js': 'import "https://example.invalid/lines.ts"',
    'bun.js': 'Bun.stdin.stream()',
  })
  const { status, stderr } = await petrelInProcess(folder, ['maelstrom', ...given, '--jobs', '1', '--no-shrink'])
  expect(status).toBe(64)
  expect(stderr).toContain(words)
})

test("petrel maelstrom test has Maelstrom's defaults and logs, and prints its metrics", async () => {
  const folder = temporaryFolder({ node: `#!/usr/bin/env node\nconsole.error('starting')\n${solution}` })
  const args = 'maelstrom test -w echo --bin node --log-stderr --log-net-recv'.split(' ')
  const { stdout, stderr } = await petrelInProcess(folder, args)
  expect(stdout).toMatch(/PASS .* 1 run.*300 ok.*server-msgs-per-op +0\n/s)
  expect(stderr).toContain('n5 starting')
  expect(stderr).toContain('recv c1 -> n1 {"type":"echo"')
})

test('a run that exceeds --max-msgs-per-op fails, and its token replays all of its operations', async () => {
  const folder = join(ROOT, 'test/nodejs/maelstrom/solutions')
  const args = 'maelstrom test -w broadcast --bin broadcast.ts --time-limit 4 --max-msgs-per-op 1 --json'.split(' ')
  const [{ token }] = JSON.parse((await petrelInProcess(folder, args)).stdout).failures
  const replayed = JSON.parse((await petrelInProcess(folder, ['replay', token, '--json'])).stdout)
  expect(replayed).toMatchObject({ outcome: 'reproduced', operations: { ok: 25 } })
})
