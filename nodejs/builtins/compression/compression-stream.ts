import { Duplex } from 'node:stream'
import type zlib from 'node:zlib'

/** `CompressionStream` and `DecompressionStream`, built on the program's own `node:zlib`. */
export function compressionOf(library: () => typeof zlib): Readonly<Record<string, unknown>> {
  const classOf = (makers: () => Readonly<Record<string, () => Duplex>>) =>
    class {
      readonly readable: unknown
      readonly writable: unknown

      constructor(format: string) {
        const make = makers()[format]
        if (make === undefined) throw new TypeError(`The provided value '${format}' is not a valid compression format.`)
        const { readable, writable } = Duplex.toWeb(make())
        this.readable = readable
        this.writable = writable
      }
    }
  return {
    CompressionStream: classOf(() => {
      const { createDeflate, createDeflateRaw, createGzip } = library()
      return { deflate: createDeflate, 'deflate-raw': createDeflateRaw, gzip: createGzip }
    }),
    DecompressionStream: classOf(() => {
      const { createGunzip, createInflate, createInflateRaw } = library()
      return { deflate: createInflate, 'deflate-raw': createInflateRaw, gzip: createGunzip }
    }),
  }
}
