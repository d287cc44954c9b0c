import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { SimulatedDisk } from '../../../sim/node/disk.ts'
import { bytes, filesOf } from '../support/world.ts'

const anyPath = fc.constantFrom('/a', '/b', '/a/a', '/a/b', '/b/a')
const anyStep = fc.tuple(fc.constantFrom('mkdir', 'write', 'link', 'rename', 'remove', 'sync'), anyPath, anyPath)
const parentOf = (path: string): string => path.replace(/[^/]+\/?$/, '')

/** A program's disk after applying the steps, skipping invalid ones. */
function diskAfter(steps: readonly (readonly [string, string, string])[], strictDirectorySync: boolean): SimulatedDisk {
  const disk: SimulatedDisk = new SimulatedDisk(new Map([['/', bytes('')]]), {
    gate: () => {},
    wrote: () => disk.carryOut(),
    synced: () => {},
    misdirected: () => {},
  })
  disk.profile = { strictDirectorySync }
  const find = (path: string) => [path, `${path}/`].find((name) => disk.fileAt(name) !== undefined)
  const isFree = (path: string): boolean => find(path) === undefined && find(parentOf(path)) !== undefined
  for (const [step, path, to] of steps) {
    const name = find(path)
    if (name === undefined) {
      if (isFree(path)) disk.link(step === 'write' || step === 'link' ? path : `${path}/`)
    } else if (step === 'sync') disk.completeFileSync(disk.beginFileSync(name))
    else if (name !== path) {
      if (step === 'rename' && isFree(to) && !to.startsWith(name)) disk.rename(name, `${to}/`)
      if (step === 'remove' && disk.list(name).length === 1) disk.remove(name)
    } else if (step === 'write') disk.append(path, bytes(to))
    else if (step === 'remove') disk.remove(path)
    else if (step === 'link' && isFree(to)) disk.link(to, disk.fileAt(path))
    else if (step === 'rename' && (isFree(to) || (find(to) === to && disk.fileAt(to) !== disk.fileAt(path))))
      disk.rename(path, to)
  }
  return disk
}

test('a power loss leaves a valid directory tree and preserves synced data', async () => {
  const anyFates = fc.array(fc.boolean(), { minLength: 40, maxLength: 40 })
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 40, size: 'max' }), fc.boolean(), anyFates, (steps, isStrict, fates) => {
      const [unsynced, synced] = [diskAfter(steps, isStrict), diskAfter(steps, isStrict)]
      const before = filesOf(synced)
      for (const path of synced.list()) synced.completeFileSync(synced.beginFileSync(path))
      for (const disk of [unsynced, synced])
        disk.losePower((_write, index) => (fates[index] === true ? 'kept' : 'lost'))
      expect(filesOf(synced)).toEqual(before)
      const names = unsynced.list()
      expect(names.filter((name) => !names.includes(parentOf(name)) || names.includes(`${name}/`))).toEqual([])
    }),
    { seed: 3, numRuns: 500 },
  )
})
