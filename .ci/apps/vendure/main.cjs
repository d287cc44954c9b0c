const { bootstrap, DefaultJobQueuePlugin } = require('@vendure/core')
const migrate = process.argv[2] === 'migrate'
bootstrap({
  apiOptions: { port: 3000 },
  authOptions: { tokenMethod: 'bearer', superadminCredentials: { identifier: 'admin', password: 'test-password' } },
  dbConnectionOptions: { type: 'postgres', url: process.env.DATABASE_URL, synchronize: migrate },
  paymentOptions: { paymentMethodHandlers: [] },
  plugins: [DefaultJobQueuePlugin],
}).then((app) => migrate && app.close().then(() => process.exit(0)))
