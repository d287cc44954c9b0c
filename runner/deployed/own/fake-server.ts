/** Serves the fake of an outside service over HTTP. */
import type http from 'node:http'
import { text } from 'node:stream/consumers'
import { inlineBuiltin } from '../../../nodejs/host/inline-client.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import type { HttpHeaders, HttpMessage } from '../../../nodes/system/http/messages.ts'
import type { AnyMachine, NodeId, Tagged } from '../../../sim/machine/machine.ts'
import { HostedMachine } from './hosted-machine.ts'

const HTTP_PORT = 80
const CALLER = 'caller'

/** Returns the fake's memory. As in a sweep of the machines, the fake does not see the secret headers. */
export function serveFake(program: Program, machine: AnyMachine, secretHeaders: readonly string[]): unknown {
  const waiting = new Map<number, http.ServerResponse>()
  let nextId = 0
  const send = (_to: NodeId, given: Tagged): void => {
    const message = given as Extract<HttpMessage, { readonly type: 'http/response' | 'http/error' }>
    const response = waiting.get(message.id)!
    waiting.delete(message.id)
    if (message.type === 'http/error') response.socket?.resetAndDestroy()
    else response.writeHead(message.response.status, message.response.headers).end(message.response.body)
  }
  const fake = new HostedMachine(program, machine, { send, history: program.ctx.history })
  const answer = async (incoming: http.IncomingMessage, response: http.ServerResponse): Promise<void> => {
    // A request that is cut off never reaches a service's code.
    const body = await text(incoming).catch(() => undefined)
    if (body === undefined) return
    const headers = Object.entries(incoming.headers).filter(([name]) => !secretHeaders.includes(name))
    const request = {
      method: incoming.method!,
      path: incoming.url!,
      headers: Object.fromEntries(headers) as HttpHeaders,
      body,
    }
    const message: HttpMessage = { type: 'http/request', id: nextId++, request }
    waiting.set(message.id, response)
    fake.deliver(CALLER, message)
  }
  const { createServer } = inlineBuiltin('http') as typeof http
  createServer((incoming, response) => void answer(incoming, response)).listen(HTTP_PORT)
  return fake.state
}
