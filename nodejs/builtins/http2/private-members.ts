/** Node's request class uses members of its stream whose keys are private. Early releases of Node 26 use neither. */
import { EventEmitter } from 'node:events'
import { Http2ServerRequest } from 'node:http2'
import { type Http2Stream, IS_CUT_OFF } from './stream.ts'

interface PrivateKeys {
  /** The method by which the request reports a read. */
  readonly reportRead: readonly PropertyKey[]
  /** The flag that keeps a request from ending if its body is incomplete. */
  readonly isCutOff: readonly PropertyKey[]
}

let keys: PrivateKeys | undefined

export function addPrivateMembers(stream: Http2Stream): void {
  keys ??= {
    reportRead: keysAskedBy((request) => request.read(1)),
    isCutOff: keysAskedBy((_request, end) => end()),
  }
  // The simulated stream acknowledges data when it is read, and needs no further report.
  for (const key of keys.reportRead) Reflect.set(stream, key, () => {})
  for (const key of keys.isCutOff) Object.defineProperty(stream, key, { get: () => stream[IS_CUT_OFF] })
}

/** The keys that a request looks up on its stream, which lacks them. */
function keysAskedBy(use: (request: Http2ServerRequest, end: () => void) => void): readonly PropertyKey[] {
  const asked: PropertyKey[] = []
  const stream = new EventEmitter()
  const request = new Http2ServerRequest(stream as never, {}, {}, [])
  const [onEnd] = stream.listeners('end')
  // The data has ended, so that a read does not ask the stream for more.
  request.push('ab')
  request.push(null)
  const record = (_target: object, key: PropertyKey): (() => void) => {
    asked.push(key)
    return () => {}
  }
  Object.setPrototypeOf(stream, new Proxy({}, { get: record }))
  use(request, () => onEnd!.call(stream))
  return asked
}
