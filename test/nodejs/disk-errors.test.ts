import { expect, test } from 'vitest'
import type { Fault } from '../../sim/faults/faults.ts'
import { output, run } from './support/programs.ts'

const options = { files: { given: 'text', 'folder/inner': '', 'module.cjs': '' } }
const during = { id: 1, node: 'n1', atMs: 100, forMs: 4000 }

/** Makes each call in both forms while the fault is active, and prints its name and error code. */
const EACH_CALL = `
  import fs from 'node:fs'
  import { promisify } from 'node:util'
  fs.symlinkSync('given', 'link')
  fs.writeFileSync('written.cjs', '')
  const own = fs.openSync('own', 'w+')
  const calls = {
    open: ['given', 'r'], read: [fs.openSync('given', 'r'), Buffer.alloc(1), 0, 1, 0], readFile: ['given'],
    stat: ['given'], access: ['given'], readdir: ['folder'], readlink: ['link'], link: ['given', 'second'],
    rename: ['folder/inner', 'folder/moved'], mkdir: ['new'], fsync: [own], write: [own, 'text'], unlink: ['own'],
  }
  await new Promise((resolve) => setTimeout(resolve, 200))
  for (const [name, items] of Object.entries(calls)) {
    const forms = [async () => fs[name + 'Sync'](...items), () => promisify(fs[name])(...items)]
    for (const form of forms) console.log(name, await form().then(() => 'ok', ({ code }) => code))
  }
  await import('./written.cjs')
  console.log('exists', fs.existsSync('given'), fs.existsSync('/proc/self/stat'))`

test('a disk error can hit every call, but neither /proc nor the loading of a module', async () => {
  const faults: Fault[] = [{ ...during, kind: 'disk-error', probability: 1 }]
  const lines = output(await run({ n1: EACH_CALL }, { faults, options }))
  expect(lines).toHaveLength(27)
  expect(lines.filter((line) => !line.endsWith(' EIO'))).toEqual(['exists false true'])
})

test('a full disk fails only the calls that need space', async () => {
  const lines = output(await run({ n1: EACH_CALL }, { faults: [{ ...during, kind: 'disk-full' }], options }))
  const failed = lines.filter((line) => line.endsWith(' ENOSPC')).map((line) => line.split(' ')[0])
  expect(failed).toEqual(['link', 'link', 'mkdir', 'mkdir', 'write', 'write'])
})

test('statfs and ENOSPC follow the capacity of a small disk', async () => {
  const source = `
    import fs from 'node:fs'
    const free = () => fs.statfsSync('.').bavail * fs.statfsSync('.').bsize
    const before = free()
    fs.writeFileSync('a', Buffer.alloc(before - 10))
    console.log(before <= 5000, free())
    await fs.promises.writeFile('b', Buffer.alloc(11)).catch(({ code }) => console.log(code))
    fs.unlinkSync('a')
    console.log(free() === before)`
  const faults: Fault[] = [{ ...during, atMs: 0, kind: 'small-disk', capacityBytes: 5000 }]
  expect(output(await run({ n1: source }, { faults }))).toEqual(['true 10', 'ENOSPC', 'true'])
})

test.each([
  [1, 'open'],
  [4, 'write'],
  [5, 'fsync'],
  [6, 'rename'],
])('onlyCall: %i fails a single %s', async (onlyCall, syscall) => {
  const n1 = `
    import fs from 'node:fs'
    setInterval(() => {
      try {
        fs.writeFileSync('new', 'text', { flush: true })
        fs.renameSync('new', 'given')
      } catch (error) {
        console.log(error.syscall)
      }
    }, 1000)`
  const faults: Fault[] = [{ ...during, kind: 'disk-error', probability: 1, onlyCall }]
  expect(output(await run({ n1 }, { faults, options }))).toEqual([syscall])
})
