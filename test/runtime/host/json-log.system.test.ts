import { existsSync, openSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ROOT } from '../../support/compiler.ts'
import { until } from './support/hosted.ts'
import { spawn } from '../../support/child-process.ts'

/** Starts a process that logs more than a pipe can buffer, prints a line, and logs once more on input from stdin. */
function logger(stderr: 'pipe' | number) {
  const script = `
    import { jsonLog } from ${JSON.stringify(join(ROOT, 'dist/runtime/index.js'))}
    const log = await jsonLog('n1')
    for (let n = 0; n < 20_000; n++) log.info({ n, text: 'x'.repeat(100) }, 'line')
    console.log('goes on')
    process.stdin.once('data', () => { log.info({}, 'last'); process.stdin.destroy() })`
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], { stdio: ['pipe', 'pipe', stderr] })
  onTestFinished(() => void child.kill('SIGKILL'))
  let said = ''
  child.stdout!.on('data', (chunk: Buffer) => (said += chunk.toString()))
  const ended = new Promise<number | null>((resolve) => child.once('close', (code) => resolve(code)))
  return { child, said: () => said, ended }
}

test('an unread log does not block the process, and later reports how many lines were dropped', async () => {
  const { child, said, ended } = logger('pipe')
  await until(() => said() !== '')
  let read = ''
  child.stderr!.on('data', (chunk: Buffer) => (read += chunk.toString()))
  await until(() => read.length > 1_000_000)
  child.stdin!.write('go on')
  expect(await ended).toBe(0)
  const lines = read
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  const missing = lines.at(-2)
  expect([missing.msg, lines.at(-1).msg]).toEqual([expect.stringContaining('log lines were dropped'), 'last'])
  expect(lines.length - 2 + missing.leftOut).toBe(20_000)
})

test('a closed log pipe does not crash the process', async () => {
  const { child, said, ended } = logger('pipe')
  child.stderr!.destroy()
  await until(() => said() !== '')
  child.stdin!.write('go on')
  expect(await ended).toBe(0)
})

test.skipIf(!existsSync('/dev/full'))('logging to a full disk does not crash the process', async () => {
  const { child, said, ended } = logger(openSync('/dev/full', 'w'))
  await until(() => said() !== '')
  child.stdin!.write('go on')
  expect(await ended).toBe(0)
})
