import { describe, expect, test } from 'vitest'
import { workerHeap } from '../../../runner/sweep/worker-heap.ts'

const GIBIBYTE = 2 ** 30
const oldMib = (workers: number, gibibytes: number) => workerHeap(workers, gibibytes * GIBIBYTE).maxOldGenerationSizeMb

describe('the heap of a worker', () => {
  test('is capped at 2 GiB when the host has enough memory', () => {
    expect([oldMib(2, 7), oldMib(4, 16), oldMib(4, 256)]).toEqual([2048, 2048, 2048])
  })

  test('leaves a share of the memory to the main thread', () => {
    expect(oldMib(3, 4)).toBe(1024)
  })

  test('is at least 512 MiB regardless of the worker count', () => {
    expect(oldMib(64, 4)).toBe(512)
  })

  test('has no explicit limit when there is only one worker', () => {
    expect(oldMib(1, 4)).toBeUndefined()
  })
})
