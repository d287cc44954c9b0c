import type { Socket } from 'node:net'

/** A message of the baseline chain. On the wire it is preceded by its length. */
export interface Frame {
  readonly kind: number
  readonly number: number
  readonly body: Buffer
}

const LENGTH_BYTES = 4
const HEADER_BYTES = 9

export function sendFrame(socket: Socket, kind: number, number: number, body: Buffer | string = ''): void {
  const content = Buffer.from(body)
  const header = Buffer.alloc(HEADER_BYTES)
  header.writeUInt32BE(HEADER_BYTES - LENGTH_BYTES + content.length)
  header.writeUInt8(kind, LENGTH_BYTES)
  header.writeUInt32BE(number, LENGTH_BYTES + 1)
  socket.cork()
  socket.write(header)
  socket.write(content)
  socket.uncork()
}

export function onFrames(socket: Socket, take: (frame: Frame) => void): void {
  let pieces: Buffer[] = []
  let length = 0
  let needed = LENGTH_BYTES
  socket.on('data', (piece: Buffer) => {
    pieces.push(piece)
    length += piece.length
    if (length < needed) return
    const bytes = Buffer.concat(pieces)
    let start = 0
    needed = LENGTH_BYTES
    while (bytes.length - start >= needed) {
      const whole = LENGTH_BYTES + bytes.readUInt32BE(start)
      if (bytes.length - start < whole) {
        needed = whole
        break
      }
      const kind = bytes.readUInt8(start + LENGTH_BYTES)
      const number = bytes.readUInt32BE(start + LENGTH_BYTES + 1)
      take({ kind, number, body: bytes.subarray(start + HEADER_BYTES, start + whole) })
      start += whole
    }
    pieces = [bytes.subarray(start)]
    length = bytes.length - start
  })
}
