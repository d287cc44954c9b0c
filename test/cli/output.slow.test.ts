import { existsSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { spawn } from '../support/child-process.ts'

/** Runs the command with this standard output. `closed` behaves like `| head -0`. */
function exitCodeOf(args: readonly string[], output: 'closed' | number): Promise<number | null> {
  const child = spawn(process.execPath, [join(ROOT, 'dist', 'cli.js'), ...args], {
    stdio: ['ignore', output === 'closed' ? 'pipe' : output, 'ignore'],
  })
  child.stdout?.destroy()
  return new Promise((resolve) => child.once('close', resolve))
}

test('a closed output pipe does not change the exit code', async () => {
  const args = ['run', 'raft-kv', '--bug', 'R14', '--runs', '100', '--bail', '--no-shrink', '--json']
  expect(await exitCodeOf(args, 'closed')).toBe(1)
  expect(await exitCodeOf(['list'], 'closed')).toBe(0)
}, 90_000)

test.skipIf(!existsSync('/dev/full'))('exits with 70 when the report cannot be written to a full disk', async () => {
  expect(await exitCodeOf(['list'], openSync('/dev/full', 'w'))).toBe(70)
})
