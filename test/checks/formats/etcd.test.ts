import { expect, test } from 'vitest'
import { FormatError } from '../../../checks/formats/lines.ts'
import { readHistory } from '../../../checks/formats/read-history.ts'
import { check } from '../../../checks/linearizability/linearizable.ts'
import { casRegister } from '../../../checks/models/cas-register.ts'

const log = (...lines: string[]) => lines.map((line) => `INFO  jepsen.util - ${line}`).join('\n')

test('parses reads, writes and compare-and-sets with their outcomes', () => {
  const history = readHistory(
    log(
      '0\t:invoke\t:read\tnil',
      '0\t:ok\t:read\tnil',
      '1  :invoke :write  3',
      '1  :ok :write  3',
      '2\t:invoke\t:cas\t[3 4]',
      '3\t:invoke\t:cas\t[1 2]',
      '2\t:ok\t:cas\t[3 4]',
      '3\t:fail\t:cas\t[1 2]',
      '4\t:invoke\t:write\t1',
      '4\t:info\t:write\t:timed-out',
      '5\t:invoke\t:read\tnil',
      '5\t:fail\t:read\t:timed-out',
      '6\t:invoke\t:read\tnil',
    ),
    'cas-register',
  )
  expect(
    history.map(({ process, input, outcome, output, returnedAtMs }) => [process, input, outcome, output, returnedAtMs]),
  ).toEqual([
    ['0', { action: 'read' }, 'ok', null, 2],
    ['1', { action: 'write', value: 3 }, 'ok', undefined, 4],
    ['2', { action: 'cas', expected: 3, next: 4 }, 'ok', true, 7],
    ['3', { action: 'cas', expected: 1, next: 2 }, 'fail', false, 8],
    ['4', { action: 'write', value: 1 }, 'info', undefined, 10],
    ['5', { action: 'read' }, 'fail', undefined, 12],
    ['6', { action: 'read' }, 'info', undefined, Infinity],
  ])
  expect(history.map(({ observed }) => observed === true)).toEqual([false, false, false, true, false, false, false])
  expect(check(history, casRegister).verdict).toBe('ok')
})

test('a process may start another operation after a timeout', () => {
  const history = readHistory(
    log('0\t:invoke\t:write\t1', '0\t:info\t:write\t:timed-out', '0\t:invoke\t:read\tnil', '0\t:ok\t:read\t1'),
    'cas-register',
  )
  expect(history).toHaveLength(2)
})

test('skips nemesis events', () => {
  const history = readHistory(
    log(
      ':nemesis\t:info\t:start\tnil',
      '0\t:invoke\t:read\tnil',
      ':nemesis :info :start "Cut off {:n1 #{:n2}}"',
      '0\t:ok\t:read\tnil',
    ),
    'cas-register',
  )
  expect(history).toHaveLength(1)
})

test('a failed compare-and-set implies a different value, which can violate linearizability', () => {
  const history = readHistory(
    log('0\t:invoke\t:write\t1', '0\t:ok\t:write\t1', '1\t:invoke\t:cas\t[1 2]', '1\t:fail\t:cas\t[1 2]'),
    'cas-register',
  )
  expect(check(history, casRegister).verdict).toBe('violated')
})

test.each([
  ['INFO garbage', 'line 1: expected "INFO  jepsen.util - PROCESS :TYPE :ACTION VALUE", found "INFO garbage"'],
  [`\n${log('0\t:invoke\t:cas\t[1]')}`, 'line 2: expected [OLD NEW], found "[1]"'],
  [log('0\t:invoke\t:write\tx'), 'line 1: expected a number or nil, found "x"'],
  [log('0\t:ok\t:read\t1'), 'line 1: process 0 has no pending operation to complete with "ok"'],
  [
    log('0\t:invoke\t:read\tnil', '0\t:invoke\t:read\tnil'),
    'line 2: process 0 still has a pending operation from line 1. Record concurrent operations under different processes',
  ],
])('rejects %j and reports the line number', (text, message) => {
  expect(() => readHistory(text, 'cas-register')).toThrow(
    new FormatError(Number(/\d+/.exec(message)![0]), message.replace(/^line \d+: /, '')),
  )
})
