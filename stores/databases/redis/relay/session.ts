/** The real connection of one client. It tells replies from published messages, and follows transactions. */
import { redisDecoder, type RedisMessage, type RedisValue } from '../../../../sim/protocols/redis.ts'
import type { RelayClient } from '../../relay.ts'
import { bytesOf, Wire } from '../../relaying/wire.ts'
import type { Words } from '../external/link.ts'
import type { RedisDatabases } from './databases.ts'
import { type Command, commandOf, errorIn, type Reply, wordsIn } from './messages.ts'

const SUBSCRIPTION = /^([ps]?)(un)?subscribe$/i
const KEYSPACE_CHANNEL = /^__key(?:space|event)@(\d+)__:/

export class RedisSession {
  readonly wire: Wire<RedisMessage>
  isInMulti = false
  isWatching = false
  private readonly server: RedisDatabases
  private readonly client: RelayClient
  /** By the letter before SUBSCRIBE. */
  private readonly channels = new Map(['', 'p', 's'].map((kind) => [kind, new Set<string>()]))
  /** In RESP2, a subscriber's messages look like replies. */
  private getsPlainMessages = false

  constructor(server: RedisDatabases, client: RelayClient) {
    this.server = server
    this.client = client
    this.wire = new Wire(server.account, redisDecoder(), client)
    this.wire.onUnasked = (message) => this.deliver(message)
  }

  /** A command that changes subscriptions must be sent alone. */
  async exchange(commands: readonly Command[]): Promise<readonly Reply[]> {
    const [{ name, words }] = commands as [Command]
    const channels = this.channels.get(SUBSCRIPTION.exec(name.toLowerCase())?.[1] ?? 'none')
    const expected = channels === undefined ? commands.length : words.length - 1 || channels.size || 1
    const replies: Reply[] = []
    await this.wire.exchange(bytesOf(commands), (frame) => {
      if (this.isMessage(frame)) this.deliver(frame)
      else {
        if (channels === undefined) this.follow(commands[replies.length]!, frame)
        else this.followSubscription(channels, frame)
        replies.push(frame)
      }
      return replies.length === expected || (channels !== undefined && errorIn(frame.value) !== undefined)
    })
    return replies
  }

  /** Runs a command of Petrel's own, which must succeed. */
  async run(...words: Words): Promise<RedisValue> {
    const [reply] = await this.exchange([commandOf(words)])
    const error = reply === undefined ? 'Redis closed the connection.' : errorIn(reply.value)
    if (error !== undefined) throw new Error(error)
    return reply!.value
  }

  async endTransaction(): Promise<void> {
    if (this.isInMulti || this.isWatching) await this.exchange([commandOf([this.isInMulti ? 'DISCARD' : 'UNWATCH'])])
  }

  private follow({ name }: Command, { value }: Reply): void {
    this.isInMulti ||= name === 'MULTI' && value === 'OK'
    if (value === 'OK' && (name === 'WATCH' || name === 'UNWATCH')) this.isWatching = name === 'WATCH'
    if (this.isInMulti && (name === 'EXEC' || name === 'DISCARD')) this.isInMulti = this.isWatching = false
  }

  private followSubscription(channels: Set<string>, confirmation: Reply): void {
    const [type, channel = ''] = wordsIn(confirmation)
    if (type === undefined) return
    if (type.endsWith('unsubscribe')) channels.delete(channel)
    else channels.add(channel)
    this.getsPlainMessages = confirmation.isPush !== true && [...this.channels.values()].some(({ size }) => size > 0)
  }

  private isMessage(frame: Reply): boolean {
    if (frame.isPush === true) return !SUBSCRIPTION.test(wordsIn(frame)[0] ?? '')
    return this.getsPlainMessages && /^[ps]?message$/.test(wordsIn(frame)[0] ?? '')
  }

  private deliver(message: Reply): void {
    const { client } = this
    const changedDatabase = KEYSPACE_CHANNEL.exec(wordsIn(message).at(-2) ?? '')?.[1]
    if (changedDatabase !== undefined && this.server.copyNumbers.has(changedDatabase)) return
    if (client.endOfCheck === undefined) client.send(message.bytes)
    else void client.endOfCheck.then(() => client.send(message.bytes))
  }
}
