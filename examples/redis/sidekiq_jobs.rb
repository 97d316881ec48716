# Runs Sidekiq jobs on Gamut.
# REDIS_URL is rediss://USER:TOKEN@HOST:PORT, and REDIS_CA is the cluster's CA certificate.
#
#     sidekiq --require ./sidekiq_jobs.rb &
#     ruby sidekiq_jobs.rb
require "sidekiq"
require "sidekiq/api"

redis = {url: ENV.fetch("REDIS_URL"), ssl_params: {ca_file: ENV.fetch("REDIS_CA")}}
Sidekiq.configure_client { |config| config.redis = redis }
Sidekiq.configure_server { |config| config.redis = redis }

class Double
  include Sidekiq::Job

  def perform(number)
    Sidekiq.redis { |connection| connection.sadd("doubled", [2 * number]) }
  end
end

if $PROGRAM_NAME == __FILE__
  Double.perform_bulk((1..200).map { |number| [number] })
  Double.perform_in(1, 201)
  deadline = Time.now + 60
  until Sidekiq.redis { |connection| connection.scard("doubled") } == 201
    abort "the jobs did not finish" if Time.now > deadline
    sleep 0.2
  end
  abort "the worker is not registered" unless Sidekiq::ProcessSet.new.size == 1
  puts "Sidekiq: done"
end
