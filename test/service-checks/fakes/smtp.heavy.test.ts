import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { simulation, smtp } from '../../../runner/testing/index.ts'
import { acceptedMail, smtpDecoder, smtpSteps } from '../../../sim/protocols/smtp.ts'
import { reportOf, useTemporaryReports } from '../script/support.ts'
import { checkRoute, notifier } from './support.ts'

const ONE_RUN = { runs: 1, onSummary: () => {} }

useTemporaryReports()

test('a mail that is sent again after a lost reply is a repeated effect', async () => {
  const { report } = await checkRoute('/mail-with-retry', { services: { mail: smtp(), api: notifier() } })
  expect(report).toMatch(
    /1 finding.*repeated: order.*Bestätigung.*the response to api -> mail: send mail.*happened again/,
  )
})

test('the retry passes if the provider deduplicates by a header', async () => {
  const services = { mail: smtp(), api: notifier({ MAIL_HEADER: 'X-Order' }) }
  expect((await checkRoute('/mail-with-retry', { services, idempotencyKeys: ['X-Order'] })).report).toBe('it passed')
})

test('a test reads the decoded mails, and names the steps of SMTP', () =>
  simulation({ services: { mail: smtp(), api: notifier() }, ...ONE_RUN }, async (sim) => {
    sim.loseResponse('send mail')
    expect((await fetch('http://api/mail')).status).toBe(500)
    const [mail, ...others] = await sim.service('mail').mails()
    expect(mail).toMatchObject({ from: 'shop@example.com', to: ['ada@example.com'], subject: 'Bestätigung' })
    expect([mail!.text?.trim(), others]).toEqual(['Thank you', []])
    const steps = sim.steps().filter(({ to }) => to === 'mail')
    expect(steps.map(({ request }) => request)).toEqual(['EHLO', 'MAIL FROM', 'RCPT', 'DATA', 'send mail'])
  }))

test('smtp() accepts logins and pipelined commands, and refuses commands that are out of order', () =>
  simulation({ services: { mail: smtp() }, ...ONE_RUN }, async (sim) => {
    const socket = connect(587, 'mail')
    const codes = async (text: string): Promise<string> => {
      socket.write(text)
      await sim.sleep(50)
      // Node 26 returns one chunk for each call.
      let replies = ''
      while (socket.readableLength > 0) replies += String(socket.read())
      return replies.match(/^\d{3}(?= )/gm)!.join()
    }
    await once(socket, 'readable')
    expect(await codes('EHLO a\r\nSTARTTLS\r\nDATA\r\nRCPT TO:<a@b>\r\n')).toBe('220,250,220,503,503')
    expect([await codes('AUTH LOGIN\r\n'), await codes('YQ==\r\n'), await codes('Yg==\r\n')]).toEqual([
      '334',
      '334',
      '235',
    ])
    expect(await codes('mail from:<>\r\nRCPT TO:<a@b>\r\nRCPT TO:<c@d>\r\nDATA\r\n')).toBe('250,250,250,354')
    expect(await codes('Subject: x\r\n\r\n..dot\r\n.\r\nWHAT\r\n')).toBe('250,502')
    expect(await sim.service('mail').mails()).toMatchObject([{ from: '', to: ['a@b', 'c@d'], text: '.dot\n' }])
    socket.destroy()
  }))

test('a report shows the mail, but not the login', async () => {
  const logins = [btoa('\0shop\0hunter2hunter2'), btoa('hunter3hunter3')]
  const run = simulation({ services: { mail: smtp() }, ...ONE_RUN }, async (sim) => {
    const socket = connect(25, 'mail').resume()
    const mail = ['MAIL FROM:<a@b>', 'RCPT TO:<c@d>', 'DATA', 'Subject: Welcome\r\n\r\n.']
    for (const line of ['EHLO a', `AUTH PLAIN ${logins[0]}`, 'AUTH LOGIN c2hvcA==', logins[1], ...mail]) {
      await sim.sleep(50)
      socket.write(`${line}\r\n`)
    }
    await sim.sleep(50)
    expect(await sim.service('mail').mails()).toHaveLength(0)
  })
  const report = await reportOf(run)
  const page = readFileSync(/report (\S+\.html)/.exec(report)![1]!, 'utf8')
  expect(report).toMatch(/send mail Subject: Welcome.*250/)
  expect(logins.filter((login) => (report + page).includes(login))).toEqual([])
})

test.each([
  ['a refused mail', ['250 a', '354 a', '554 a'], []],
  ['an accepted mail', ['250 a', '354 a', '250-a\r\n250 b'], [['a@b']]],
])('only what the server accepts counts: %s', (_name, [rcpt, data, content], expected) => {
  const [decoder, accepted] = [smtpDecoder(), acceptedMail()]
  const lines = [
    'MAIL FROM:<s>',
    '250 a',
    'RCPT TO:<no@b>',
    '550 a',
    'RCPT TO:<a@b>',
    rcpt,
    'DATA',
    data,
    'x\r\n.',
    content,
  ]
  const messages = lines.flatMap((line, index) =>
    decoder.push(index % 2 ? 'server' : 'client', Buffer.from(`${line}\r\n`)),
  )
  expect(messages.flatMap((message) => accepted(message) ?? []).map(({ recipients }) => recipients)).toEqual(expected)
})

test('the reader of steps never throws, and never names a step by its data', async () => {
  const words = fc.constantFrom(
    'AUTH ',
    'DATA',
    'BDAT ',
    '3',
    ' LAST',
    '\r\n',
    '.',
    '354 ',
    '334 ',
    '250 ',
    'secret',
    '\0',
  )
  const write = fc.tuple(fc.boolean(), fc.array(words))
  await fc.assert(
    fc.property(fc.array(write), (writes) => {
      const reader = smtpSteps()
      const steps = writes.flatMap(([isClient, parts]) => {
        const bytes = Buffer.from(parts.join(''))
        return isClient ? reader.request(bytes) : reader.response!(bytes).map(({ request }) => request)
      })
      expect(JSON.stringify(steps)).not.toMatch(/secret/i)
    }),
  )
})
