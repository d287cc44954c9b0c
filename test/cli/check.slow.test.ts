import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { sharedFolder, temporaryFolder } from '../support/temp-folder.ts'
import { petrel, petrelJson } from './support/petrel.ts'
import { spawn } from '../support/child-process.ts'

const event = (process: number, type: string, f: string, value: unknown) =>
  `${JSON.stringify({ type, process, f, value })}\n`
const call = (process: number, f: string, asked: unknown, answer: unknown) =>
  event(process, 'invoke', f, asked) + event(process, 'ok', f, answer)

const GOOD = call(1, 'write', 1, 1) + call(2, 'read', null, 1)
const STALE = call(1, 'write', 1, 1) + call(1, 'write', 2, 2) + call(2, 'read', null, 1)
const LOG = `INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n`

describe('petrel check', () => {
  const folder = sharedFolder({ 'good.jsonl': GOOD, 'stale.jsonl': STALE, 'etcd.log': LOG })

  test('reports a violation with exit code 1, an explanation and a timeline', () => {
    const { status, stdout, stderr } = petrel(folder, ['check', 'stale.jsonl', '--model', 'register'])
    expect({ status, stderr }).toEqual({ status: 1, stderr: '' })
    expect(stdout).toMatch(/^FAIL stale\.jsonl as register +3 operations/)
    expect(stdout).toContain('T3  2 read -> 1')
    expect(stdout).toMatch(/However T3 < T2, because T3 read the 1 of T1, which T2 overwrote: a contradiction/)
    expect(stdout).toMatch(/^ {4}1 {2}├──T1───┤ +├──T2───┤$/m)
  })

  test('prints a line per file and exits with the worst code', () => {
    const { status, stdout } = petrel(folder, ['check', 'etcd.log', 'stale.jsonl', 'good.jsonl', '--model', 'register'])
    expect(stdout).toMatch(/^PASS etcd\.log/m)
    expect(stdout).toMatch(/^FAIL stale\.jsonl/m)
    expect(stdout).toMatch(/^3 files: 1 violated, 2 ok$/m)
    expect(status).toBe(1)
  })

  test('supports JSON, HTML and JUnit output', () => {
    const options = ['--html', 'page.html', '--reporter', 'junit', '--output-file', 'report.xml']
    const files = ['check', 'stale.jsonl', '--model', 'register']
    expect(petrelJson(folder, [...files, '--html', 'page.html'])).toMatchObject({
      schema: 1,
      command: 'check',
      model: 'register',
      verdict: 'violated',
      operations: 3,
      core: [{ id: 0 }, { id: 1 }, { id: 2, words: 'read -> 1' }],
      files: [{ file: 'stale.jsonl', format: 'jsonl', violations: [{ shape: 'stale read', operations: [0, 1, 2] }] }],
    })
    expect(petrel(folder, [...files, ...options])).toMatchObject({ status: 1, stdout: expect.stringMatching(/^FAIL/) })
    expect(readFileSync(join(folder, 'page.html'), 'utf8')).toMatch(/^<!doctype html>/)
    expect(readFileSync(join(folder, 'report.xml'), 'utf8')).toContain('<failure message="3 operations cannot')
  })

  test('reads standard input', () => {
    const piped = petrel(folder, ['check', '-', '--model', 'register'], {}, GOOD)
    expect(piped).toMatchObject({ status: 0, stdout: expect.stringMatching(/^PASS standard input/) })
  })

  test('reads gzip-compressed standard input', () => {
    const piped = petrel(folder, ['check', '-', '--model', 'register'], {}, gzipSync(GOOD))
    expect(piped).toMatchObject({ status: 0, stdout: expect.stringMatching(/^PASS standard input/) })
  })

  test('exits with 64 and prints no results if any file is invalid', () => {
    const { status, stdout, stderr } = petrel(
      folder,
      ['check', 'good.jsonl', '-', '--model', 'register'],
      {},
      `${GOOD}{"type":"ok","process":1}\n`,
    )
    expect({ status, stdout, stderr }).toEqual({
      status: 64,
      stdout: '',
      stderr: 'petrel: standard input, line 5: process 1 has no pending operation to complete with "ok".\n',
    })
  })
})

test('a history that does not fit in memory is reported with the line reached', () => {
  const folder = temporaryFolder({ 'large.jsonl': GOOD.repeat(100_000) })
  const { status, stdout, stderr } = petrel(folder, ['check', 'large.jsonl', '--model', 'register'], {
    NODE_OPTIONS: '--max-old-space-size=48',
  })
  expect({ status, stdout }).toEqual({ status: 64, stdout: '' })
  expect(stderr).toMatch(/large\.jsonl, line \d+: the history is too large to check/)
})

test('Ctrl-C interrupts endless input with exit code 130', async () => {
  const child = spawn(process.execPath, [join(ROOT, 'dist', 'cli.js'), 'check', '-', '--model', 'register'])
  let stderr = ''
  child.stderr.on('data', (text: Buffer) => (stderr += text.toString()))
  child.stdin.on('error', () => undefined)
  // The write completes once the command is reading, and by then it has installed its signal handler.
  child.stdin.write(GOOD.repeat(100_000), () => child.kill('SIGINT'))
  const status = await new Promise((resolve) => child.on('close', resolve))
  expect({ status, stderr }).toEqual({ status: 130, stderr: 'petrel: interrupted; there is no verdict.\n' })
})

test('a small file that takes long shows progress on a terminal, and Ctrl-C ends it', async () => {
  // The read is the sum of one subset in 2^40.
  const clients = Array.from({ length: 40 }, (_, client) => client)
  const additions = (type: string) =>
    clients.map((client) => event(client, type, 'add', client % 2 ? 2 ** client : -(2 ** client)))
  const folder = temporaryFolder({
    'hard.jsonl': [...additions('invoke'), call(99, 'read', null, 2 ** 39 - 2 ** 20 + 2), ...additions('ok')].join(''),
  })
  const asTerminal = ['--import', 'data:text/javascript,process.stderr.isTTY = true']
  const command = ['check', 'hard.jsonl', '--model', 'counter', '--budget', '1000000000']
  const child = spawn(process.execPath, [...asTerminal, join(ROOT, 'dist', 'cli.js'), ...command], { cwd: folder })
  let stderr = ''
  child.stderr.on('data', (text: Buffer) => {
    stderr += text.toString()
    if (!child.killed && stderr.includes('checking hard.jsonl')) child.kill('SIGINT')
  })
  expect(await new Promise((resolve) => child.on('close', resolve))).toBe(130)
  expect(stderr).toMatch(/\[2Kpetrel: interrupted; there is no verdict\.\n$/)
})

describe('standard input that arrives slowly', () => {
  const startCheck = () => {
    const child = spawn(process.execPath, [join(ROOT, 'dist', 'cli.js'), 'check', '-', '--model', 'register'])
    child.stdin.on('error', () => undefined)
    return { input: child.stdin, status: new Promise((resolve) => child.on('close', resolve)) }
  }

  test('is read to its end', async () => {
    const { input, status } = startCheck()
    // The write completes once the command is reading. The pause then leaves it with an empty pipe.
    input.write(GOOD + '\n'.repeat(1 << 20), () => setTimeout(() => input.end(GOOD), 500))
    expect(await status).toBe(0)
  })

  test('is not waited for after a bad line', async () => {
    const { input, status } = startCheck()
    input.write('no history\n'.repeat(100_000))
    expect(await status).toBe(64)
  })
})
