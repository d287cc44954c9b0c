// Schedules every kind of callback, and each one reports the incarnation that it belongs to.
import { EventEmitter } from 'node:events'
import { appendFile, open } from 'node:fs/promises'
import { createServer, get } from 'node:http'
import { connect } from 'node:net'

const { life } = Buffer as unknown as { life: { begin(): () => void } }
const beat = life.begin()
if (process.env['LEAK'] === 'yes') {
  // Node's own classes are shared by all programs, so a dead process can leak a callback through them.
  const shared = EventEmitter as unknown as { last?: () => void }
  shared.last?.()
  shared.last = beat
}

setInterval(beat, 3)
process.on('exit', beat)
createServer((request, response) => {
  beat()
  request.on('close', beat)
  setTimeout(() => response.end('done', beat), 2)
}).listen(3000)

async function write() {
  for (;;) {
    await appendFile('log', 'a line\n')
    beat()
    const log = await open('log')
    await log.sync()
    beat()
    await log.close()
  }
}

function ask() {
  const request = get('http://n2:3000', (answer) => answer.on('data', beat).on('close', beat))
  request.on('error', beat).on('close', () => setTimeout(ask, 5))
  process.nextTick(beat)
  setImmediate(() => queueMicrotask(beat))
}

void write()
ask()
connect(3000, 'n1').on('error', beat).on('close', beat)
