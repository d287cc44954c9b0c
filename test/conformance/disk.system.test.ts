import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { describe, expect, test } from 'vitest'
import type { Disk } from '../../sim/machine/machine.ts'
import { readAtomically, writeAtomically } from '../../nodes/storage/atomic-file.ts'
import { loopbackStage } from './loopback.ts'
import { simulatedStage } from './simulated.ts'
import { bytes, codeOf, textOf, type Stage } from './stage.ts'

/** Imitates a full disk, which writes what fits and rejects the rest. Overwriting needs no space. */
const room = { bytes: Infinity }
const { writeSync } = fs
fs.writeSync = ((fd: number, content: Uint8Array, start: number, length: number, place: number) => {
  // Only the disk writes at a position; lock files and Node's own writes are left alone.
  if (typeof place !== 'number') return writeSync(fd, content, start, length, place)
  const { size } = fs.fstatSync(fd)
  const fits = Math.min(length, Math.max(0, size - place) + room.bytes)
  if (fits === 0) throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' })
  room.bytes -= Math.max(0, place + fits - Math.max(size, place))
  return writeSync(fd, content, start, fits, place)
}) as typeof writeSync
syncBuiltinESMExports()
const ROOM_BYTES = 3

/** All files of a disk, as text. */
const all = (disk: Disk): string =>
  disk
    .list()
    .map((path) => `${path}=${new TextDecoder().decode(disk.read(path))}`)
    .join(' ')

describe.each([
  ['the simulated world', simulatedStage],
  ['real disks', () => loopbackStage(() => (room.bytes = ROOM_BYTES))],
] as const)('with %s', (_name, newStage) => {
  /** Runs `work` on a disk that has just filled up, and reports its files before and after a restart. */
  const onFullDisk = async (work: (disk: Disk, say: (words: string) => void) => void): Promise<readonly string[]> => {
    room.bytes = Infinity
    const stage: Stage = newStage()
    let isFull = false
    await stage.begin({
      a: {
        start: (ctx, say, incarnation) => {
          if (incarnation > 1) {
            say(`again ${all(ctx.disk)}`)
            return
          }
          ctx.disk.append('log', bytes('0123456789'))
          ctx.disk.sync()
          ctx.setTimer('look', 1)
        },
        onTimer: (ctx, _timer, say) => {
          if (!isFull) {
            ctx.setTimer('look', 1)
            return
          }
          work(ctx.disk, say)
          say(`now ${all(ctx.disk)}`)
        },
      },
    })
    await stage.pass()
    stage.fillDisk('a')
    isFull = true
    await stage.until(() => stage.heard('a').some((words) => words.startsWith('now ')))
    await stage.killAndRestart('a')
    return stage.heard('a').filter((words) => !/^(start|timer)/.test(words))
  }

  test('a Buffer can be reused while its bytes wait for a sync', async () => {
    room.bytes = Infinity
    const stage: Stage = newStage()
    await stage.begin({
      a: {
        start: (ctx) => {
          const record = Buffer.alloc(1)
          for (const letter of 'abc') {
            record.write(letter)
            ctx.disk.append('log', record)
            ctx.disk.sync()
          }
          ctx.send('a', { type: 'local', n: 1 })
        },
        onMessage: (ctx, _message, _from, say) => say(all(ctx.disk)),
      },
    })
    await stage.until(() => stage.heard('a').length === 3)
    expect(stage.heard('a').at(-1)).toBe('log=abc')
  })

  test.each([
    ['an append', (disk: Disk) => disk.append('log', bytes('abcdefghijkl'))],
    ['an overwrite that extends the file', (disk: Disk) => disk.write('log', 5, bytes('abcdefghijkl'))],
    ['a write after a gap', (disk: Disk) => disk.write('log', 15, bytes('abcdefghijkl'))],
    ['a new file', (disk: Disk) => disk.append('new/file', bytes('abcdefghijkl'))],
  ])('%s that a full disk rejects leaves no data, even after a restart', async (_what, write) => {
    const heard = await onFullDisk((disk, say) => say(codeOf(() => write(disk))))
    expect(heard).toEqual(['ENOSPC', 'now log=0123456789', 'again log=0123456789'])
  })

  test('truncate, rename and remove work on a full disk', async () => {
    const heard = await onFullDisk((disk, say) => {
      say(codeOf(() => disk.append('log', bytes('abcdefghijkl'))))
      disk.truncate('log', 4)
      disk.rename('log', 'old')
    })
    expect(heard).toEqual(['ENOSPC', 'now old=0123', 'again old=0123'])
    expect(await onFullDisk((disk) => disk.remove('log'))).toEqual(['now ', 'again '])
  })

  test('an atomic replacement on a full disk keeps the old file', async () => {
    room.bytes = Infinity
    const stage: Stage = newStage()
    let isFull = false
    await stage.begin({
      a: {
        start: (ctx) => {
          writeAtomically(ctx.disk, 'meta', 'old')
          ctx.setTimer('look', 1)
        },
        onTimer: (ctx, _timer, say) => {
          if (isFull) say(`${codeOf(() => writeAtomically(ctx.disk, 'meta', 'new and longer'))} ${ctx.disk.list()}`)
          say(String(readAtomically(ctx.disk, 'meta')))
          ctx.setTimer('look', 1)
        },
      },
    })
    await stage.until(() => stage.heard('a').includes('old'))
    await stage.pass()
    stage.fillDisk('a')
    isFull = true
    await stage.until(() => stage.heard('a').includes('ENOSPC meta'))
    const since = stage.heard('a').slice(stage.heard('a').indexOf('ENOSPC meta'))
    expect(since[1]).toBe('old')
  })

  test('a file that a killed process had not synced can be renamed, synced and read after the restart', async () => {
    room.bytes = Infinity
    const stage: Stage = newStage()
    await stage.begin({
      a: {
        start: (ctx, _say, incarnation) => {
          if (incarnation === 1) ctx.disk.append('found', bytes('text'))
          else {
            ctx.disk.rename('found', 'named')
            ctx.disk.sync()
            ctx.disk.append('other', bytes('!'))
            ctx.send('a', { type: 'local', n: 1 })
          }
        },
        onMessage: (ctx, _message, _from, say) => say(`${textOf(ctx, 'named')} ${ctx.disk.list()}`),
      },
    })
    await stage.killAndRestart('a')
    await stage.until(() => stage.heard('a').some((words) => words.startsWith('text')))
    expect(stage.heard('a').at(-1)).toBe('text named,other')
  })
})

test('a queued write that does not fit on a real disk leaves no data and stops the node', async () => {
  room.bytes = 'one'.length + ROOM_BYTES
  const stage = loopbackStage()
  await stage.begin({
    a: {
      start: (ctx, say, incarnation) => {
        if (incarnation > 1) say(all(ctx.disk))
        else for (const text of ['one', 'two ', 'three']) appendAndSync(ctx.disk, text)
      },
    },
  })
  await stage.until(() => stage.ended('a') !== undefined)
  expect(stage.ended('a')).toContain('the disk failed: DiskError: ENOSPC')
  await stage.killAndRestart('a')
  expect(stage.heard('a').at(-1)).toBe('log=one')
})

function appendAndSync(disk: Disk, text: string): void {
  disk.append('log', bytes(text))
  disk.sync()
}
