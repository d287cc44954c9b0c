/** The connection to the hub. It carries all diverted traffic too, so that everything arrives in one order. */
import { connect, type Socket } from 'node:net'
import { type AgentMessage, fromBase64, type HubMessage, messageReader, toBase64 } from './protocol.ts'
import { nextTick } from './native.ts'
import { suiteClock } from './suite-clock.ts'

let socket: Socket | undefined
const outbox: AgentMessage[] = []
const holders = new Set<object>()
let writes = 0

export function openChannel(path: string, receive: (message: HubMessage) => void, onClose: () => void): void {
  // 'close' follows every error.
  socket = connect(path).on('error', () => {})
  const read = messageReader<HubMessage>((message) => {
    suiteClock.noteReceived(message)
    receive(message)
  })
  socket.setEncoding('utf8').on('data', read).unref()
  socket.on('close', () => {
    socket = undefined
    onClose()
  })
  process.on('exit', flush)
}

export function isConnected(): boolean {
  return socket !== undefined
}

/** How often this thread has written to a store or a provider through the hub. */
export function countWrites(): number {
  return writes
}

/** What a driver writes in one tick is one message, so that a statement is not split by chance. */
export function send(message: AgentMessage): void {
  suiteClock.noteSent(message)
  if (message.type === 'diverted' || message.type === 'executed') writes++
  const last = outbox.at(-1)
  const isDiverted = message.type === 'diverted' && last?.type === 'diverted'
  if (isDiverted && last.socket === message.socket && last.origin?.id === message.origin?.id) {
    const bytes = toBase64(Buffer.concat([last.bytes, message.bytes].map(fromBase64)))
    outbox[outbox.length - 1] = { ...last, bytes }
  } else if (outbox.push(message) === 1) nextTick(flush)
}

function flush(): void {
  const lines = outbox.splice(0).map((message) => `${JSON.stringify(message)}\n`)
  if (lines.length > 0) socket?.write(lines.join(''))
}

/** The channel keeps the process alive only in place of something that would have done so without Petrel. */
export function keepAlive(holder: object, isNeeded: boolean): void {
  if (isNeeded) holders.add(holder)
  else holders.delete(holder)
  if (holders.size > 0) socket?.ref()
  else socket?.unref()
}
