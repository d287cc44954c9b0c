import { expect, test } from 'vitest'
import { output, run } from './support/programs.ts'

const { nextTick } = process

test('setTimeout(0) fires before setImmediate only in the event loop phases where it can in Node', async () => {
  const source = `
    import fs from 'node:fs'
    const file = fs.openSync('file', 'w')
    const starts = {
      immediate: setImmediate,
      timer: setTimeout,
      io: (race) => fs.stat('.', race),
      'blocking io': (race) => fs.stat('.', () => { race(); fs.fsyncSync(file) }),
    }
    for (const [name, start] of Object.entries(starts)) {
      const orders = new Set()
      for (let round = 0; round < 30; round++) {
        let order = ''
        await new Promise((resolve) => start(() => {
          const mark = (letter) => (order += letter).length === 3 && resolve()
          setTimeout(mark, 0, 'T')
          setImmediate(mark, 'a')
          setImmediate(mark, 'b')
        }))
        orders.add(order)
      }
      console.log(name, [...orders].sort().join())
    }`
  expect(output(await run({ n1: source }))).toEqual(['immediate Tab,abT', 'timer abT', 'io abT', 'blocking io abT'])
})

test('refresh restarts a timer that has fired, but not one that was cleared', async () => {
  const source = `
    const [fired, cleared] = ['fired', 'cleared'].map((name) => setTimeout(console.log, 10, name))
    clearTimeout(cleared)
    setTimeout(() => { fired.refresh(); cleared.refresh() }, 20)`
  expect(output(await run({ n1: source }))).toEqual(['fired', 'fired'])
})

test('asynchronous WebAssembly compilation completes in virtual time', async () => {
  const source = `
    const { instance } = await WebAssembly.instantiate(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0))
    console.log(instance instanceof WebAssembly.Instance, performance.now())
    await WebAssembly.compile(Uint8Array.of(1)).catch(({ name }) => console.log(name))`
  expect(output(await run({ n1: source }))).toEqual(['true 1', 'CompileError'])
})

test('an error in a tick is reported after a test runner has restored process.nextTick', async () => {
  await run({ n1: '' })
  process.nextTick = nextTick
  const { findings } = await run({ n1: `process.nextTick(() => { throw new Error('in a tick') })` })
  expect(findings).toMatchObject([{ summary: 'Error: in a tick' }])
})

test('crypto calls that use threads in Node complete within the run', async () => {
  const source = `
    import { checkPrime, subtle } from 'node:crypto'
    await subtle.digest('SHA-256', Buffer.from('text'))
    console.log(performance.now() > 0)
    checkPrime(7n, (error, isPrime) => console.log(isPrime))`
  expect(output(await run({ n1: source }))).toEqual(['true', 'true'])
})
