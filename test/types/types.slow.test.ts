import { expect, test } from 'vitest'
import { compile } from '../support/compiler.ts'

test('the types accept valid machines and reject invalid ones', () => {
  expect(compile('-p', 'test/types/tsconfig.json')).toEqual([])
})
