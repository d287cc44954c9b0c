/** A proxy in front of a server, as its clients see it. Script tests and async nodes share it. */
import type { Socket } from '../delivery/connection.ts'
import type { Connections } from '../delivery/connections.ts'
import type { PlainData } from '../machine/machine.ts'
import type { SimulatedNode } from '../node/node.ts'
import { type Conversation, LAST_CHUNK } from './conversation.ts'
import { FINAL_CLOSE_FRAME } from './frames.ts'

/** The parts of the world that a gateway uses. */
export interface GatewayHost {
  readonly kernels: { readonly connections: Pick<Connections, 'answerInstead' | 'endWith'> }
  note(node: SimulatedNode, event: string, detail: PlainData): void
  count(effect: string): void
}

/** The trace note that has the bytes which a client gets from the gateway. */
export const GATEWAY_NOTES = { response: 'gateway response', close: 'gateway close' } as const

export interface GatewayError {
  readonly status: number
  readonly statusText: string
  /** A proxy such as nginx answers with a page, and the gateway of an API provider with JSON. */
  readonly format: 'html' | 'json'
}

/** Discards the request or its response, whichever is in flight, and sends the client an error instead. */
export function answerWithError(host: GatewayHost, noter: SimulatedNode, client: Socket, error: GatewayError): void {
  const text = `${error.statusText} (injected)`
  const isPage = error.format === 'html'
  const body = isPage ? `<html><body><h1>${error.status} ${text}</h1></body></html>` : JSON.stringify({ error: text })
  const type = isPage ? 'text/html' : 'application/json'
  const retry = error.status === 429 ? 'retry-after: 1\r\n' : ''
  const head = `HTTP/1.1 ${error.status} ${text}\r\ncontent-type: ${type}\r\ncontent-length: ${body.length}\r\n`
  const bytes = bytesOf(`${head}${retry}connection: close\r\n\r\n${body}`)
  host.note(noter, GATEWAY_NOTES.response, { client: client.node.id, socket: client.id, bytes })
  host.count('http-error')
  host.kernels.connections.answerInstead(client, bytes)
}

/** Closes a WebSocket, or ends a stream of events, after all that the server has written so far. */
export function closeCleanly(host: GatewayHost, noter: SimulatedNode, conversation: Conversation, code: number): void {
  const { client, phase, isChunked } = conversation
  if (phase !== 'websocket' && phase !== 'stream') return
  const closeFrame = Uint8Array.of(FINAL_CLOSE_FRAME, 2, code >> 8, code & 0xff)
  const bytes = phase === 'websocket' ? closeFrame : bytesOf(isChunked ? LAST_CHUNK : '')
  host.note(noter, GATEWAY_NOTES.close, { client: client.node.id, socket: client.id, bytes })
  host.count('clean-close')
  host.kernels.connections.endWith(client, bytes)
}

function bytesOf(ascii: string): Uint8Array {
  return Uint8Array.from(ascii, (letter) => letter.charCodeAt(0))
}
