// oxlint-disable typescript/no-explicit-any -- written as people write such programs
/** Line-based messaging and RPC shared by the solutions. The argument `buggy` enables each solution's bug. */
import { createInterface } from 'node:readline'

export type Body = { type: string; msg_id?: number | undefined; in_reply_to?: number | undefined; [field: string]: any }
type Message = { src: string; dest: string; body: Body }
type Handler = (body: Body, src: string) => Body | undefined | Promise<Body | undefined>

export const has = (variant: string): boolean => process.argv.includes(variant)
export const isBuggy = has('buggy')
export let self = ''
export let nodes: string[] = []
const waiting = new Map<number, (body: Body) => void>()
let lastId = 0

export function send(dest: string, body: Body): void {
  process.stdout.write(`${JSON.stringify({ src: self, dest, body })}\n`)
}

/** Retries until there is a response or `attempts` is reached. */
export async function ask(dest: string, body: Body, attempts = Infinity): Promise<Body> {
  for (let attempt = 0; attempt < attempts; attempt++) {
    const id = ++lastId
    const answer = await new Promise<Body | undefined>((resolve) => {
      waiting.set(id, resolve)
      setTimeout(() => resolve(undefined), 400)
      send(dest, { ...body, msg_id: id })
    })
    waiting.delete(id)
    if (answer !== undefined) return answer
  }
  return { type: 'error', code: 0, text: 'no answer' }
}

export function serve(handlers: Record<string, Handler>): void {
  createInterface({ input: process.stdin }).on('line', async (line) => {
    const { src, dest, body } = JSON.parse(line) as Message
    if (body.type === 'init') {
      self = body['node_id']
      nodes = body['node_ids']
    }
    const asked = waiting.get(body.in_reply_to ?? 0)
    if (asked !== undefined) return asked(body)
    const handler = body.type === 'init' ? (handlers['init'] ?? (() => ({ type: 'init_ok' }))) : handlers[body.type]
    const answer = await handler?.(body, src)
    if (answer !== undefined && dest === self) send(src, { ...answer, in_reply_to: body.msg_id })
  })
}
