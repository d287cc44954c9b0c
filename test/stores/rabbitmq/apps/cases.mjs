// Prints the outcome of each case as a line of JSON. It runs in the simulation, and as a process against a real broker.
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { codeOf, connect } from './clients.mjs'

const REPLY_TO = 'amq.rabbitmq.reply-to'
const prefix = `petrel-${randomUUID()}-`
const [q, dead] = [`${prefix}queue`, `${prefix}dead`]
let connection, ch

const code = (promise) => promise.then(() => 'ok', codeOf)
const onNewChannel = async (work) => code(work(await connection.channel()))
const onOtherConnection = async (work) => {
  const other = await connect()
  return code(work(await other.channel())).finally(other.close)
}
const show = (messages) => messages.map(({ body, redelivered }) => `${body}${redelivered ? ' again' : ''}`)
const deaths = ({ headers }) =>
  headers['x-death'].map(({ time, ...entry }) => ({ ...entry, hasTime: (time.value ?? time) > 0 }))
const deadLetterTo = (queue) => ({ 'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': queue })
const count = async (queue) => (await ch.check(queue)).messageCount

async function until(read) {
  for (;;) {
    const value = await read()
    if (value) return value
    await sleep(20)
  }
}
const next = (queue) => until(() => ch.get(queue))

async function fill(messages, args = {}, properties = {}) {
  await ch.queue(dead)
  await ch.queue(q, { arguments: args })
  for (let n = 0; n < messages; n++) await ch.publish('', q, `${n}`, properties)
}

/** Returns a function that waits until that many messages have arrived. */
async function consume(queue = q, options = {}, channel = ch) {
  const received = []
  await channel.consume(queue, options, (message) => received.push(message))
  return (length) => until(() => received.length >= length && received)
}

async function drain(queue) {
  const message = await ch.get(queue)
  return message ? [...show([message]), ...(await drain(queue))] : []
}

const cases = {
  async prefetch() {
    await fill(5)
    await ch.prefetch(2)
    const received = await consume()
    ch.ack((await received(2))[1], true)
    return [show(await received(4)), await count(q)]
  },
  async requeue() {
    await fill(2)
    const received = await consume()
    ch.nack((await received(2))[0], true)
    return show(await received(3))
  },
  async recover() {
    await fill(2)
    const received = await consume()
    await received(2)
    await ch.recover()
    return show(await received(4))
  },
  async 'closed connection'() {
    await fill(2)
    await onOtherConnection((other) => other.get(q))
    await until(async () => (await count(q)) === 2)
    return drain(q)
  },
  async properties() {
    await fill(
      1,
      {},
      { headers: { a: [-1, 'é', 1.5, 2 ** 40], b: { c: true, d: null } }, correlationId: 'c', timestamp: 7 },
    )
    const { headers, correlationId, timestamp, messageCount } = await next(q)
    return { headers, correlationId, timestamp, messageCount }
  },
  async 'body sizes'() {
    await fill(0)
    for (const size of [0, 300_000]) await ch.publish('', q, 'x'.repeat(size))
    return (await drain(q)).map(({ length }) => length)
  },
  async 'topic and unbind'() {
    const { queue } = await ch.queue('', { exclusive: true })
    await ch.bind(queue, 'amq.topic', `${q}.*`)
    for (const key of ['.b', '.b.c', '']) await ch.publish('amq.topic', q + key, key)
    await ch.unbind(queue, 'amq.topic', `${q}.*`)
    await ch.publish('amq.topic', `${q}.b`, 'late')
    return [queue.slice(0, 8), await drain(queue)]
  },
  async 'fanout with auto-delete'() {
    await fill(0)
    await ch.exchange(q, 'fanout', { autoDelete: true })
    for (const queue of [q, dead]) await ch.bind(queue, q, 'any')
    await ch.publish(q, 'other', 'hello')
    const redeclare = () => onNewChannel((other) => other.exchange(q, 'direct', { autoDelete: true }))
    return [
      await redeclare(),
      await ch.remove(q),
      await ch.remove(dead),
      await ch.publish(q, '', ''),
      await ch.closed(),
    ]
  },
  async mandatory() {
    await ch.publish('', q, '', { mandatory: true })
    return until(() => ch.returned.length > 0 && ch.returned)
  },
  async 'double acknowledgement'() {
    await fill(1)
    const message = await next(q)
    ch.ack(message)
    ch.ack(message)
    return ch.closed()
  },
  async refusals() {
    await fill(1, { 'x-message-ttl': 600_000 })
    const attempts = {
      'other arguments': (other) => other.queue(q),
      'negative ttl': (other) => other.queue(`${q}.new`, { arguments: { 'x-message-ttl': -1 } }),
      'ttl as text': (other) => other.queue(`${q}.new`, { arguments: { 'x-message-ttl': '5' } }),
      'reserved name': (other) => other.queue('amq.mine'),
      'missing queue': (other) => other.get(`${q}.missing`),
      'missing exchange': (other) => other.bind(q, q, ''),
      'default exchange': (other) => other.bind(q, '', ''),
      'not empty': (other) => other.remove(q, { ifEmpty: true }),
    }
    for (const [name, attempt] of Object.entries(attempts)) attempts[name] = await onNewChannel(attempt)
    return attempts
  },
  async 'invalid expiration'() {
    return [await ch.publish('', q, '', { expiration: 'soon' }), await ch.closed()]
  },
  async 'full queue rejects'() {
    await fill(1, { 'x-max-length': 1, 'x-overflow': 'reject-publish' })
    return [await ch.publish('', q, 'too many'), await drain(q)]
  },
  async 'full queue drops its head'() {
    await fill(3, { 'x-max-length-bytes': 2, ...deadLetterTo(dead) })
    return [deaths(await next(dead)), await drain(q)]
  },
  async purge() {
    await fill(3)
    await next(q)
    return ch.purge(q)
  },
  async 'deleted queue'() {
    await fill(1)
    const received = await consume()
    const [message] = await received(1)
    await ch.remove(q)
    ch.ack(message)
    return [(await received(2))[1], await count(dead)]
  },
  async 'retry queue'() {
    await ch.queue(q, { arguments: deadLetterTo(dead) })
    await ch.queue(dead, { arguments: { 'x-message-ttl': 30, ...deadLetterTo(q) } })
    await ch.publish('', q, 'job', { headers: { own: 1 } })
    for (let attempt = 0; attempt < 3; attempt++) ch.nack(await next(q), false)
    const message = await next(q)
    return [deaths(message), message.headers['x-first-death-reason'], message.headers.own, message.redelivered]
  },
  async 'expiry only at the head'() {
    await fill(1, deadLetterTo(dead))
    await ch.publish('', q, 'short-lived', { expiration: '10' })
    await ch.publish('', q, 'last')
    await sleep(50)
    const waiting = await count(q)
    const delivered = show(await (await consume())(2))
    const message = await next(dead)
    return [waiting, delivered, deaths(message), message.expiration]
  },
  async 'zero ttl'() {
    await fill(1, { 'x-message-ttl': 0, ...deadLetterTo(dead) })
    const expired = await next(dead)
    const received = await consume()
    await ch.publish('', q, 'at once')
    return show([expired, ...(await received(1))])
  },
  async 'unused queue expires'() {
    await fill(0, { 'x-expires': 300 })
    return until(() => ch.publish('', q, '', { mandatory: true }).then(() => ch.returned[0]))
  },
  async 'auto-delete queue'() {
    await ch.queue(q, { autoDelete: true })
    await onOtherConnection((other) => consume(q, {}, other))
    return until(async () => (await onNewChannel((other) => other.check(q))) === 404)
  },
  async 'exclusive queue'() {
    await ch.queue(q, { exclusive: true })
    return [await onNewChannel((other) => other.get(q)), await onOtherConnection((other) => other.get(q))]
  },
  async 'exclusive consumer'() {
    await fill(0)
    await consume(q, { exclusive: true })
    return onNewChannel((other) => consume(q, {}, other))
  },
  async 'direct reply-to'() {
    await fill(0)
    const replies = await consume(REPLY_TO, { noAck: true })
    await ch.publish('', q, 'ping', { replyTo: REPLY_TO })
    const { replyTo } = await next(q)
    await onOtherConnection((other) => other.publish('', replyTo, 'pong'))
    return show(await replies(1))
  },
  async 'delivery limit'() {
    await fill(1, { 'x-queue-type': 'quorum', 'x-delivery-limit': 1, ...deadLetterTo(dead) })
    const received = await consume()
    ch.nack((await received(1))[0], true)
    const [, again] = await received(2)
    ch.nack(again, true)
    return [again.headers['x-delivery-count'], deaths(await next(dead))]
  },
}

for (const [name, run] of Object.entries(cases)) {
  connection = await connect()
  ch = await connection.channel()
  console.log(JSON.stringify([name, await run()]).replaceAll(prefix, ''))
  const cleaner = await connection.channel()
  for (const queue of [q, dead]) await cleaner.remove(queue)
  await connection.close()
}
