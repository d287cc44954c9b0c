const bcrypt = require('@node-rs/bcrypt')
require('./serve.cjs')(async () => {
  const hash = await bcrypt.hash('word', { cost: 6 })
  return `${await bcrypt.compare('word', hash)} ${hash}`
})
