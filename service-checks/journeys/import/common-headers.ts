/** The headers that describe the client and the address that it used. A journey lists them once. */
import type { Message } from '../format/journey.ts'

type Headers = Readonly<Record<string, string>>

const CLIENT_HEADERS = ['host', 'user-agent', 'accept', 'accept-language', 'sec-fetch-mode']
const LOOPBACK_PORT = /(?<=^(?:localhost|127\.[\d.]+|\[::1?\])):\d+$/

/** Clients such as supertest start a server on another port for each request. */
function isSame(name: string, one: string, other: string | undefined): boolean {
  return name === 'host' ? one.replace(LOOPBACK_PORT, '') === other?.replace(LOOPBACK_PORT, '') : one === other
}

/** Those of the first request that no other lacks. */
export function commonHeadersOf(requests: readonly Message[]): Headers {
  const names = CLIENT_HEADERS.filter((name) => requests.every(({ headers }) => headers?.[name] !== undefined))
  return Object.fromEntries(names.map((name) => [name, requests[0]!.headers![name]!]))
}

export function withoutHeaders<Request extends Message>(request: Request, common: Headers): Request {
  const own = Object.entries(request.headers ?? {}).filter(([name, value]) => !isSame(name, value, common[name]))
  return { ...request, headers: own.length === 0 ? undefined : Object.fromEntries(own) }
}
