import { unsupported } from '../../external/host.ts'
import type { Link, Words } from './link.ts'
import { bulk, isNull, textsOf, type Value, valueDecoder } from './resp.ts'
import { UNSUPPORTED } from './scripts.ts'
import { type Identity, type ServerState, SUBSCRIPTION, timeoutUsOf, translate, type Translation } from './translate.ts'

/** Turns a refusal by the scratch user's rules, or by Petrel's own script, into an error of the run. */
function checked(reply: Value): Value {
  if (reply.type !== '-') return reply
  const command = /no permissions to run the '([^']+)'/.exec(reply.text)?.[1]
  const use = new RegExp(`${UNSUPPORTED} ([^.]+)`).exec(reply.text)?.[1]
  if (command !== undefined) throw unsupported(command.replace('|', ' ').toUpperCase())
  if (use !== undefined) throw unsupported(use)
  if (reply.text.includes("executing the script can't run"))
    throw unsupported('A script with a command such as SELECT, INFO or MOVE')
  return reply
}

/** One simulated client, on a real connection of its own. */
export class ClientSession {
  readonly identity: Identity
  /** The first may be waiting for data. */
  readonly commands: Words[] = []
  readonly output: Value[] = []
  waitsUntilUs: number | undefined
  private readonly link: Link
  private readonly server: ServerState
  private readonly decoder = valueDecoder()
  /** For blocking commands. Their transactions must not end the client's WATCH. */
  private secondLink: Link | undefined
  /** The commands since MULTI. */
  private queued: Translation[] | undefined
  private hasSubscribed = false

  constructor(id: number, link: Link, server: ServerState) {
    this.identity = {
      id,
      name: '',
      database: '0',
      protocol: '2',
      isAuthenticated: !server.scratch.options.settings['requirepass'],
    }
    this.link = link
    this.server = server
  }

  receive(bytes: Uint8Array): void {
    const values = this.decoder.push('client', bytes)
    if (this.decoder.isBroken || values.some(({ items }) => items?.[0] === undefined))
      throw unsupported('An inline command')
    for (const value of values) this.commands.push(textsOf(value))
  }

  /** Runs the first command. Returns false if it has to wait. */
  async runNext(name: string, nowUs: number): Promise<boolean> {
    const words = this.commands[0]!
    const timeoutUs = this.queued === undefined && this.identity.isAuthenticated ? timeoutUsOf(name, words) : undefined
    if (timeoutUs === undefined) await this.run(name, translate(name, words, this.identity, this.server))
    else {
      this.waitsUntilUs ??= nowUs + timeoutUs
      const reply = await this.tryWithoutWaiting(name)
      if (isNull(reply) && nowUs < this.waitsUntilUs) return false
      this.output.push(reply)
      this.waitsUntilUs = undefined
    }
    this.commands.shift()
    return true
  }

  /** Takes everything that the server has sent before it answers a PING. */
  async collectMessages(): Promise<void> {
    if (!this.hasSubscribed || this.queued !== undefined) return
    const token = this.server.scratch.owner
    this.link.send(['PING', token])
    for (let next = await this.link.next(); (next.items?.[1] ?? next).text !== token; next = await this.link.next())
      this.output.push(this.withoutPrefixes(checked(next)))
  }

  /** The server must know before the next PUBLISH counts its subscribers. */
  async close(): Promise<void> {
    if (this.hasSubscribed) {
      this.link.send(['DISCARD'], ['UNSUBSCRIBE'], ['PUNSUBSCRIBE'], ['SUNSUBSCRIBE'])
      this.queued = undefined
      await this.collectMessages()
    }
    this.link.close()
    this.secondLink?.close()
  }

  private async run(name: string, translation: Translation): Promise<void> {
    const { link, queued } = this
    const isSubscription = SUBSCRIPTION.test(translation.words[0]!)
    if (isSubscription && queued !== undefined) throw unsupported(`${name} inside MULTI`)
    link.send(translation.words)
    this.hasSubscribed ||= isSubscription
    if (isSubscription) return await this.collectMessages()
    let reply = await link.next()
    for (; reply.type === '>'; reply = await link.next()) this.output.push(this.withoutPrefixes(reply))
    const edited = (value: Value, { editReply }: Translation): Value =>
      this.withoutPrefixes(checked(editReply?.(value) ?? value))
    if (queued !== undefined && reply.text === 'QUEUED') queued.push(translation)
    else if (name === 'EXEC' && reply.items !== undefined)
      reply = { ...reply, items: reply.items.map((item, at) => edited(item, queued![at]!)) }
    else reply = edited(reply, translation)
    if (name === 'MULTI' && reply.type === '+') this.queued = []
    if (name === 'EXEC' || name === 'DISCARD') this.queued = undefined
    this.output.push(reply)
  }

  /** Inside a transaction, a blocking command returns null at once. */
  private async tryWithoutWaiting(name: string): Promise<Value> {
    const link = (this.secondLink ??= await this.server.scratch.connect(this.identity.protocol))
    const words = [...this.commands[0]!]
    // The id $ means the end of the stream at the first attempt.
    const streams =
      name === 'XREAD' ? Math.floor((words.length - 1 - words.findIndex((word) => /^streams$/i.test(word))) / 2) : 0
    for (let at = words.length - streams; at < words.length; at++) {
      if (words[at] !== '$') continue
      const [last] = await link.ask(['XREVRANGE', words[at - streams]!, '+', '-', 'COUNT', '1'])
      words[at] = last!.items?.[0]?.items?.[0]?.text ?? '0-0'
    }
    this.commands[0] = words
    const [, queuing, result] = await link.ask(['MULTI'], words, ['EXEC'])
    return checked(result!.items?.[0] ?? queuing!)
  }

  private withoutPrefixes(value: Value): Value {
    const { channelPrefix } = this.server.scratch
    if (value.items === undefined) return value
    return {
      ...value,
      items: value.items.map((item) =>
        item.text.startsWith(channelPrefix) ? bulk(item.text.slice(channelPrefix.length)) : item,
      ),
    }
  }
}
