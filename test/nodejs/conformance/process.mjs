// What packages do with `process`.
import process from 'node:process'
import { tried } from './support/tell.mjs'

process.env.NUMBER = 5
process.env.NOTHING = undefined
console.log(process.env.NUMBER === '5', process.env.NOTHING === 'undefined', 'MISSING' in process.env)
delete process.env.NUMBER
console.log(process.env.NUMBER, Object.keys(process.env).includes('NOTHING'))

console.log(process.getBuiltinModule('node:path').join('a', 'b'), process.getBuiltinModule('none'))
console.log(typeof process.binding('tty_wrap').TTY)
console.log(typeof process.resourceUsage().maxRSS, process.getActiveResourcesInfo().length >= 0)
console.log(typeof process.allowedNodeEnvironmentFlags.has, typeof process.constrainedMemory())
await tried('capture', () => process.setUncaughtExceptionCaptureCallback('no function'))

process.setUncaughtExceptionCaptureCallback((error) => {
  console.log('captured', error.message)
  process.setUncaughtExceptionCaptureCallback(null)
})
console.log(process.hasUncaughtExceptionCaptureCallback())
process.on('uncaughtException', (error) => console.log('heard', error.message))
setTimeout(() => {
  throw new Error('first')
}, 1)
setTimeout(() => {
  throw new Error('second')
}, 20)

// The signal-exit package patches `process` like this.
const { reallyExit } = process
process.reallyExit = function (code) {
  console.log('really', code)
  return Reflect.apply(reallyExit, process, [code])
}
process.on('exit', (code) => {
  console.log('exit', code)
  if (code === 3) process.exit(4)
})
setTimeout(() => process.exit(3), 60)
