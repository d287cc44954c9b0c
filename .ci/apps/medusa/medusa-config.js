module.exports = require('@medusajs/framework/utils').defineConfig({
  admin: { disable: true },
  projectConfig: { databaseUrl: process.env.DATABASE_URL, http: { jwtSecret: 'test-key', cookieSecret: 'test-key' } },
})
