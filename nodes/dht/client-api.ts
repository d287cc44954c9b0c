/** The two ways in which a simulated client talks to a node: by its messages, or through the routes of `dht-kv`. */
import type { HttpMessage, HttpRequest } from '../system/http/messages.ts'
import { type KeyResponse, keyResponse } from './messages/key-response.ts'
import type { DhtMessage } from './messages/messages.ts'
import type { DhtRequest, ShownEvent } from './messages/requests.ts'

export type ClientMessage = DhtMessage | HttpMessage

export interface Reply {
  readonly id: number
  readonly status: number
  readonly body: KeyResponse['body']
  readonly events: readonly ShownEvent[] | undefined
}

export function replyIn(message: ClientMessage): Reply | undefined {
  if (message.type === 'Answer')
    return { id: message.id, ...keyResponse(message.answer), events: message.answer.events }
  if (message.type !== 'http/response') return undefined
  const { id, response } = message
  const body: unknown = JSON.parse(response.body!)
  if (Array.isArray(body)) return { id, status: response.status, body: {}, events: body }
  return { id, status: response.status, body: body as KeyResponse['body'], events: undefined }
}

export function post(path: string, body: object): HttpRequest {
  return { method: 'POST', path, body: JSON.stringify(body) }
}

export function httpRequestOf(request: DhtRequest): HttpRequest {
  switch (request.type) {
    case 'GET':
    case 'PUT':
    case 'DELETE':
      return post('/', request)
    // A deployed node joins when it starts, so its operator only looks at the result.
    case 'JOIN':
      return { method: 'GET', path: '/ring' }
    case 'SHUTDOWN':
      return { method: 'POST', path: '/shutdown' }
    case 'EVENTS':
      return { method: 'GET', path: '/events' }
    case 'REMOVE':
      return post('/events', request)
    case 'ADD': {
      const { id: nodeId, name, uri, tokens } = request.member
      return post('/events', { type: 'ADD', nodeId, name, uri, tokens: tokens.map((value) => ({ value })) })
    }
    default:
      throw new TypeError(`a client does not send ${request.type}`)
  }
}
