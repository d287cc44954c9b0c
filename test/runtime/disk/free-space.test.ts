import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { DiskOperation } from '../../../runtime/disk/disk-queue.ts'
import { FreeSpace } from '../../../runtime/disk/free-space.ts'

let reported: { blocks: number; bavail: number; bsize: number }
let nowMs: number

beforeEach(() => {
  reported = { blocks: 100, bavail: 10, bsize: 1000 }
  nowMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  vi.spyOn(fs, 'statfsSync').mockImplementation(() => reported as fs.StatsFs)
  syncBuiltinESMExports()
})

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

const write: DiskOperation = { kind: 'write', path: 'log', offset: 0, bytes: new Uint8Array(300), append: true }

test('free space is measured now and then, less the writes since and those that still wait', () => {
  const space = new FreeSpace('data', () => [write])
  expect(space.bytes()).toBe(9700)
  reported.bavail = 5
  space.requested(write)
  expect(space.bytes()).toBe(9400)
  nowMs = 100
  expect(space.bytes()).toBe(4700)
})

test('a removal shows at once', () => {
  const space = new FreeSpace('data', () => [])
  space.bytes()
  reported.bavail = 20
  space.performed({ kind: 'remove', path: 'log' })
  expect(space.bytes()).toBe(20_000)
})

test('a file system that reports no size has no known limit', () => {
  reported = { blocks: 0, bavail: 0, bsize: 512 }
  expect(new FreeSpace('data', () => []).bytes()).toBe(Infinity)
})
