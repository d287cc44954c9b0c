import { ask, isBuggy, serve, type Body } from './node.ts'

/** Forwards to the lin-kv service. The bug: reads are cached. */
const known = new Map<unknown, unknown>()
const passOn = async (body: Body): Promise<Body> => {
  const request: Body = { ...body, msg_id: undefined }
  const { key } = body
  if (isBuggy && request.type === 'read' && known.has(key)) return { type: 'read_ok', value: known.get(key) }
  const { in_reply_to: __, ...answer } = await ask('lin-kv', request)
  if (answer.type === 'read_ok') known.set(key, answer['value'])
  return answer
}

serve({ read: passOn, write: passOn, cas: passOn })
