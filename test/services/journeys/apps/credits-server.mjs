import { creditsServer } from './credits.mjs'
import { openStore } from './store.mjs'

creditsServer(await openStore(process.env.DATABASE_URL), () => fetch('http://mail/send', { method: 'POST' })).listen(
  3000,
)
