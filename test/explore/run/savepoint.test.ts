import { describe, expect, test } from 'vitest'
import { Savepoint } from '../../../explore/run/savepoint.ts'

const sample = () => ({
  fields: { a: 1, b: 2, c: undefined } as Record<string, unknown>,
  list: [1, { deep: true }, undefined] as unknown[],
  gaps: Object.assign(new Array<string>(8), { 3: 'x' }),
  map: new Map([
    ['first', [1]],
    ['second', [2]],
  ]),
  set: new Set([1, 2]),
  numbers: new Float64Array([1, 2, 3]).subarray(1),
  frozen: Object.freeze({ list: Object.freeze([1]) }),
})

describe('a savepoint', () => {
  test('repeatedly undoes changes, additions and removals, preserving key order', () => {
    const data = sample()
    const savepoint = new Savepoint(data)
    for (let round = 0; round < 2; round++) {
      delete data.fields['a']
      Object.assign(data.fields, { d: 4, a: 0 })
      data.list.length = 0
      data.gaps[1] = data.gaps[20] = 'y'
      data.map.get('first')!.push(3)
      data.map.delete('first')
      data.set.add(3)
      data.numbers.fill(0)
      savepoint.restore()
      expect(data).toStrictEqual(sample())
      expect([...Object.keys(data.fields), ...data.map.keys()]).toEqual(['a', 'b', 'c', 'first', 'second'])
    }
  })

  test('preserves object identity and cycles, so that closures stay valid', () => {
    const inner = { count: 0, outer: {} }
    const outer = (inner.outer = { inner })
    const savepoint = new Savepoint(outer)
    inner.count++
    outer.inner = { count: 5, outer }
    savepoint.restore()
    expect([outer.inner === inner, inner.count]).toEqual([true, 0])
  })
})
