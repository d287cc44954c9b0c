import type { EventEmitter } from 'node:events'
import { deserialize, serialize } from 'node:v8'
import { codedError, refusal } from '../../host/errors.ts'
import { adopt } from '../../host/realm/adopt.ts'
import type { SimulatedPort } from '../message-channel.ts'

/** Gives a `ChildProcess`, or the `process` of a child, its end of the channel between them. */
export function connectIpc(target: EventEmitter, port: SimulatedPort, isAdvanced: boolean): void {
  const send = (message: unknown, ...more: unknown[]): boolean => {
    const done = more.find((item) => typeof item === 'function') as ((error: Error | null) => void) | undefined
    if (message === undefined)
      throw codedError('ERR_MISSING_ARGS', 'The "message" argument must be specified', TypeError)
    if (more[0] && more[0] !== done)
      throw refusal('sending a socket to another process', 'Use cluster to share a port.')
    if (self.connected) port.postMessage(isAdvanced ? serialize(message) : JSON.stringify(message))
    const error = self.connected ? null : codedError('ERR_IPC_CHANNEL_CLOSED', 'Channel closed')
    process.nextTick(() => (done ? done(error) : error && self.emit('error', error)))
    return self.connected
  }
  const disconnect = (): void => {
    if (!self.connected) self.emit('error', codedError('ERR_IPC_DISCONNECTED', 'IPC channel is already disconnected'))
    self.connected = false
    port.close()
  }
  const channel: unknown = { ref: () => port.ref(), unref: () => port.unref() }
  const self = Object.assign(target, { connected: true, send, disconnect, channel })
  // Messages wait for the first listener.
  const unheard: unknown[] = []
  const flush = (): void => {
    while (unheard.length > 0 && self.listenerCount('message') > 0) self.emit('message', unheard.shift(), undefined)
  }
  port.on('message', (data) => {
    unheard.push(adopt(isAdvanced ? deserialize(data) : JSON.parse(data)))
    flush()
  })
  port.on('close', () => Object.assign(self, { connected: false, channel: null }).emit('disconnect')).unref()
  const awaited = ['message', 'disconnect']
  self.on('removeListener', () => awaited.every((event) => self.listenerCount(event) === 0) && port.unref())
  self.on('newListener', (event) => {
    if (awaited.includes(event)) port.ref()
    if (unheard.length > 0) process.nextTick(flush)
  })
}
