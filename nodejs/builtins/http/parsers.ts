import type { ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'

interface Parser {
  [key: string | number]: unknown
  remove?(): void
  free?(): void
  close?(): void
}

/** The fields that Node's HTTP implementation adds to a socket. */
export type HttpSocket = Duplex & {
  parser?: Parser | null
  _httpMessage?: ServerResponse | null
}

/**
 * Frees a socket's HTTP parser after its program has ended. The parser is a native object, and its references would
 * otherwise keep the whole program in memory.
 */
export function releaseParser(socket: HttpSocket): void {
  const { parser } = socket
  if (parser === undefined || parser === null) return
  for (const key of ['socket', 'incoming', 'outgoing', 'onIncoming', 'joinDuplicateHeaders'])
    if (key in parser) parser[key] = null
  // The parser's callbacks are stored under numeric keys.
  for (let key = 0; key < 7; key++) if (parser[key] !== undefined) parser[key] = null
  socket.parser = null
  parser.remove?.()
  parser.free?.()
  parser.close?.()
}
