import { creditsServer } from './credits.mjs'
import { openStore } from './store.mjs'

async function sendMail() {
  const { ok } = await fetch('http://mail/send', { method: 'POST' })
  if (!ok) throw new Error('the mail was refused')
}

creditsServer(await openStore(process.env.DATABASE_URL), sendMail).listen(3000)
