import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { expect, test } from 'vitest'
import { petrelInProcess } from '../cli/support/in-process.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import { editedSolution } from './mistakes.ts'
import { writeSource } from './support.ts'

const folder = sharedFolder()
const petrel = (line: string) => petrelInProcess(folder, line.split(' '))

test('lab start keeps an existing solution, and a failed stage prints a shrunk run that replays', async () => {
  writeSource(folder, 'kv-lab/kv.ts', editedSolution('kv', { 'seq !== lastSeq': 'true' }))
  expect((await petrel('lab start kv')).stdout).toMatch(/wrote .*README.md\nkept .*kv.ts/)
  const { status, stdout } = await petrel('lab test kv kv-lab --stage basic,duplicates')
  expect(stdout).toMatch(/PASS +basic[^]*FAIL +duplicates[^]*ops [1-4] of \d\d[^]*Score: 10\/30/)
  expect(status).toBe(1)
  const replay = await petrel(/npx petrel (replay .*) --watch/.exec(stdout)![1]!)
  expect(replay).toMatchObject({ status: 1, stderr: '', stdout: expect.stringContaining('REPRODUCED') })
})

test('a submission that crashes loses only the points of that stage, and the CSV escapes submission names', async () => {
  const crashOnAppend = "if (action === 'append') Promise.reject(new Error('boom'))\n$&"
  writeSource(folder, 'class/=1+1/KV.txt', '')
  writeSource(folder, 'class/crashes/kv.ts', editedSolution('kv', { 'const old': crashOnAppend }))
  writeSource(folder, 'class/good, noisy/kv.ts', editedSolution('kv', { 'const old': "console.log('hi')\n$&" }))
  writeSource(folder, 'class/late.zip', '')
  const { status, stderr } = await petrel(
    'lab grade kv class --stage basic,retries --seed 77 --jobs 1 --output-file g.CSV',
  )
  expect(parse(readFileSync(join(folder, 'g.CSV')))).toEqual([
    ['submission', 'points', 'max_points', 'basic', 'retries', 'seed', 'notes'],
    ["'=1+1", '0', '25', '0', '0', '77', expect.stringContaining('There is no file kv.ts')],
    ['crashes', '15', '25', '0', '15', '77', 'basic (error): The process crashed: Error: boom'],
    ['good, noisy', '25', '25', '10', '15', '77', ''],
  ])
  expect(stderr).toMatch(/skipping late.zip[^]*without a sandbox/)
  expect(status).toBe(0)
})

test('a submission that hangs times out, and grading does not default to a small, guessable seed', async () => {
  writeSource(folder, 'stuck/student/kv.ts', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)')
  const grades = JSON.parse((await petrel('lab grade kv stuck --stage basic --timeout 3s')).stdout)
  expect(grades.submissions).toMatchObject([{ name: 'student', points: 0, stages: [{ status: 'timeout' }] }])
  expect(grades.seed).toBeGreaterThanOrEqual(2 ** 32)
  expect((await petrel('lab test kv stuck/student --stage basic --timeout 1ms')).status).toBe(2)
})

test.each([
  ['lab start Raft', 'Did you mean raft?'],
  ['lab test kv --stage retry', 'There is no stage "retry"'],
  ['lab test raft', 'create one with petrel lab start'],
  ['lab grade kv nowhere', 'There are no submissions in nowhere'],
])('%s is a usage error', async (line, message) => {
  expect(await petrel(line)).toMatchObject({ status: 64, stderr: expect.stringContaining(message) })
})
