import { expect, test } from 'vitest'
import { JUDGES, judgeNamed } from '../../../checks/judges/registry.ts'

test('checkers have sorted, unique names and can be looked up by name', () => {
  const names = JUDGES.map(({ name }) => name)
  expect(names).toEqual([...new Set(names)].sort())
  expect(judgeNamed('bank')?.about).toMatch(/total/)
  expect(judgeNamed('no such judge')).toBeUndefined()
})

test('every checker accepts an empty history', () => {
  for (const { judge } of JUDGES) expect(judge([])).toMatchObject({ verdict: 'ok', steps: 0 })
})
