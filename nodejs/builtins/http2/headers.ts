import { validateHeaderName } from 'node:http'
import { sensitiveHeaders } from 'node:http2'
import type { HttpHeaders } from '../../../sim/protocols/http.ts'
import { codedError } from '../../host/errors.ts'
import { adopt } from '../../host/realm/adopt.ts'

export type Headers = Record<string, unknown>

const PSEUDO = /^:(?:status|method|authority|scheme|path|protocol)$/
const HTTP1_ONLY = /^(?:connection|upgrade|http2-settings|transfer-encoding|keep-alive|proxy-connection)$/

/** Validates headers, and puts the pseudo-headers first. */
export function headerList(headers: Headers): HttpHeaders {
  const list = Object.entries(headers).flatMap(([key, values]) =>
    values === undefined ? [] : [values].flat().map((value): [string, string] => [key.toLowerCase(), String(value)]),
  )
  for (const [name, value] of list) {
    if (name[0] !== ':') validateHeaderName(name)
    else if (!PSEUDO.test(name))
      throw codedError(
        'ERR_HTTP2_INVALID_PSEUDOHEADER',
        `"${name}" is an invalid pseudoheader or is used incorrectly`,
        TypeError,
      )
    if (HTTP1_ONLY.test(name) || (name === 'te' && value !== 'trailers'))
      throw codedError(
        'ERR_HTTP2_INVALID_CONNECTION_HEADERS',
        `HTTP/1 Connection specific headers are forbidden: "${name}"`,
        TypeError,
      )
  }
  return list.sort(([a], [b]) => Number(b[0] === ':') - Number(a[0] === ':'))
}

/** Joins repeated headers as Node does. */
export function headerObject(list: HttpHeaders): Headers {
  const headers = Object.create(null) as Headers
  for (const [name, value] of list) {
    const known = headers[name]
    if (name === 'set-cookie') headers[name] = adopt([known ?? [], value].flat())
    else if (known === undefined) headers[name] = name === ':status' ? Number(value) : value
    else headers[name] = `${known as string}${name === 'cookie' ? ';' : ','} ${value}`
  }
  return Object.assign(headers, { [sensitiveHeaders]: [] })
}
