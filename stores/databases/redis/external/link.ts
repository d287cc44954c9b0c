import type { Socket } from 'node:net'
import { socketTo } from '../../addresses.ts'
import type { DatabaseAddress } from '../../definition.ts'
import { CONNECT_TIMEOUT_MS, within } from '../../external/host.ts'
import { asBytes, bulk, encode, list, type Value, valueDecoder } from './resp.ts'

export type Words = readonly string[]

/** One real connection. */
export class Link {
  private readonly socket: Socket
  private readonly received: Value[] = []
  private error: Error | undefined
  private onChange: () => void = () => {}

  private constructor(address: DatabaseAddress) {
    const decoder = valueDecoder()
    const fail = (error: Error): void => {
      this.error ??= error
      this.onChange()
    }
    this.socket = socketTo(address)
      .on('error', fail)
      .on('close', () => fail(new Error('the Redis server closed the connection')))
    this.socket.on('data', (bytes: Buffer) => {
      for (const value of decoder.push('server', bytes)) this.received.push(value)
      if (decoder.isBroken) fail(new Error('a reply of the Redis server cannot be decoded'))
      this.onChange()
    })
  }

  /** Logs in as the address says, and then runs some commands. */
  static async open(address: DatabaseAddress, ...commands: readonly Words[]): Promise<Link> {
    const { user = 'default', password } = address
    const link = new Link(address)
    const login = password === undefined ? [] : [['AUTH', asBytes(user), asBytes(password)]]
    try {
      if ((await within(CONNECT_TIMEOUT_MS, link.must(...login, ...commands))) === undefined)
        throw new Error('it does not answer')
      return link
    } catch (error) {
      link.close()
      throw error
    }
  }

  send(...commands: readonly Words[]): void {
    this.socket.write(commands.map((words) => encode(list(words.map(bulk)))).join(''), 'latin1')
  }

  async next(): Promise<Value> {
    while (this.received.length === 0) {
      if (this.error !== undefined) throw this.error
      await new Promise<void>((resolve) => (this.onChange = resolve))
    }
    return this.received.shift()!
  }

  async ask(...commands: readonly Words[]): Promise<readonly Value[]> {
    this.send(...commands)
    const replies: Value[] = []
    while (replies.length < commands.length) replies.push(await this.next())
    return replies
  }

  /** Returns the last reply, and throws if any is an error. */
  async must(...commands: readonly Words[]): Promise<Value> {
    const replies = await this.ask(...commands)
    const error = replies.find(({ type }) => type === '-')
    if (error !== undefined) throw new Error(error.text)
    return replies.at(-1)!
  }

  close(): void {
    this.socket.destroy()
  }
}
