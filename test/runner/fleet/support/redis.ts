import { Redis } from 'ioredis'
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'
import { optIn } from '../../../support/services.ts'

export const REDIS_URL = optIn('PETREL_TEST_REDIS_URL')
export const hasRedis = REDIS_URL !== ''

/** Creates a client that disconnects when the test ends. */
export function redisClient(): Redis {
  const client = new Redis(REDIS_URL, { maxRetriesPerRequest: null })
  onTestFinished(() => client.disconnect())
  return client
}

/** Lists the Redis keys of a run. */
export function keysOf(client: Redis, id: string): Promise<string[]> {
  return client.keys(`petrel:*${id}*`)
}

/** Starts a server that replies to every command with the same line, and returns its port. */
export function answeringServer(line: string): Promise<number> {
  return listening(
    createServer((socket) => {
      socket.on('error', () => undefined)
      socket.on('data', (data) => socket.write(line.repeat(data.toString().match(/^\*\d/gm)?.length ?? 0)))
    }),
  )
}

/** A TCP proxy in front of Redis that can break connections. */
export interface Proxy {
  readonly url: string
  /** Closes all connections and refuses new ones until {@link restore}. */
  cut(): void
  restore(): void
  /** Keeps connections open but forwards nothing, as if the Redis host had hung. */
  halt(): void
}

export async function redisProxy(): Promise<Proxy> {
  const { hostname, port } = new URL(REDIS_URL)
  const sockets = new Set<Socket>()
  let open = true
  const own = await listening(
    createServer((near) => {
      if (!open) return near.destroy()
      const far = connect(Number(port || 6379), hostname)
      for (const [one, other] of [
        [near, far],
        [far, near],
      ] as const) {
        sockets.add(one)
        one.on('error', () => undefined)
        one.on('close', () => {
          sockets.delete(one)
          other.destroy()
        })
        one.pipe(other)
      }
      return undefined
    }),
  )
  const cut = (): void => {
    open = false
    for (const socket of sockets) socket.destroy()
  }
  onTestFinished(cut)
  const halt = (): void => {
    for (const socket of sockets) socket.unpipe().pause()
  }
  return { url: `redis://127.0.0.1:${own}`, cut, restore: () => void (open = true), halt }
}

function listening(server: Server): Promise<number> {
  onTestFinished(() => void server.close())
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port)))
}
