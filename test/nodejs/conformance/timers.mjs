// Event loop ordering, and the arguments and return values of timers.
import { readFile } from 'node:fs'
import timers, { setImmediate as immediately } from 'node:timers'
import { scheduler, setImmediate as soon, setInterval as each, setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { tried } from './support/tell.mjs'

const order = []
const note = (word) => () => order.push(word)
const told = (title) => console.log(title, order.splice(0).join(' '))

// The order of a timer and an immediate is fixed inside a callback, but not at the top level of a module.
await new Promise((done) => setTimeout(done, 1))
setTimeout(() => {
  setTimeout(note('timeout'), 0)
  setImmediate(note('immediate'))
  process.nextTick(note('tick'))
  Promise.resolve()
    .then(note('promise'))
    .then(() => process.nextTick(note('tick of a promise')))
    .then(note('third promise'))
  queueMicrotask(note('microtask'))
  process.nextTick(() => Promise.resolve().then(note('promise of a tick')))
  process.nextTick(note('second tick'))
  order.push('at once')
}, 1)
await sleep(20)
told('a callback:')

readFile(process.argv[1], () => {
  setTimeout(note('timeout'), 0)
  setImmediate(() => {
    order.push('immediate')
    setImmediate(note('next immediate'))
    process.nextTick(note('tick between immediates'))
  })
  setImmediate(note('second immediate'))
})
await sleep(40)
console.log('after I/O:', order.filter((word) => word !== 'timeout').join(' '), order.splice(0).includes('timeout'))

setTimeout(note('20'), 20)
setTimeout(note('5'), 5)
setTimeout(() => {
  order.push('10')
  process.nextTick(note('tick after 10'))
}, 10)
setTimeout(note('again 10'), 10)
await sleep(60)
told('by time:')

setTimeout(note('negative'), -5)
setTimeout(note('not a number'), 'soon')
setTimeout(note('fraction'), 1.9)
setTimeout((...items) => order.push(items.join('+')), 1, 'one', 2, null)
setTimeout(note('text'), '15')
await sleep(40)
told('odd times:')

const late = setTimeout(note('late'), 30)
console.log(late.hasRef(), late.unref() === late, late.hasRef(), late.ref().hasRef(), typeof late[Symbol.toPrimitive]())
clearTimeout(`${late}`)
clearTimeout(null)
clearTimeout('no timer')
const cleared = setImmediate(note('cleared'))
clearImmediate(cleared)
console.log(
  cleared.constructor.name,
  late.constructor.name,
  timers.setTimeout === setTimeout,
  immediately === setImmediate,
)
const repeated = setInterval(() => {
  order.push('round')
  if (order.length === 3) clearInterval(repeated)
}, 3)
await sleep(60)
told('repeated:')

const again = setTimeout(note('again'), 5)
await sleep(15)
again.refresh()
await sleep(30)
told('refreshed when it had fired:')

await tried('a value', () => sleep(1, 'value'))
await tried('an immediate value', () => soon('value'))
await tried('promisified', () => promisify(setTimeout)(1, 'value'))
await tried('the scheduler', () => scheduler.wait(1))
await tried('the scheduler yields', () => scheduler.yield())
await tried('no callback', () => setTimeout('code'))
await tried('no immediate callback', () => setImmediate())
await tried('no microtask', () => queueMicrotask(null))
await tried('aborted before', () => sleep(1, null, { signal: AbortSignal.abort() }))
await tried('aborted with a reason', () => sleep(1, null, { signal: AbortSignal.abort('why') }))
await tried('aborted while it waits', () => sleep(10_000, null, { signal: AbortSignal.timeout(5) }))
await tried('a signal that is none', () => sleep(1, null, { signal: 'now' }))
await tried('an interval', async () => {
  const rounds = []
  for await (const round of each(2, 'round')) if (rounds.push(round) === 3) return rounds
})
await tried('an aborted interval', async () => {
  const controller = new AbortController()
  for await (const _round of each(2, 'round', { signal: controller.signal })) controller.abort()
})
await tried('a slow loop over an interval loses no round', async () => {
  let rounds = 0
  for await (const _round of each(10)) {
    if (++rounds === 4) return rounds
    if (rounds === 1) await sleep(35)
  }
})

const signal = AbortSignal.timeout(5)
signal.addEventListener('abort', () => {
  console.log('time is up:', signal.reason.name, signal.reason.message, signal.reason.code)
})
await sleep(30)
const either = AbortSignal.any([AbortSignal.timeout(10_000), AbortSignal.abort('first')])
console.log('any:', either.aborted, either.reason)
await tried('throwIfAborted', () => AbortSignal.abort().throwIfAborted())
console.log('is a signal:', signal instanceof AbortSignal, new AbortController().signal instanceof AbortSignal)
