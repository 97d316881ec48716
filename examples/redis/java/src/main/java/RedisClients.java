import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SetArgs;
import io.lettuce.core.SslOptions;
import java.io.File;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.redisson.Redisson;
import org.redisson.api.RBucket;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;

/// Uses Jedis, Lettuce, Redisson, Spring Session and Spring Cache with Gamut.
///
/// `REDIS_URL` is `rediss://USER:TOKEN@localhost:PORT`, and `REDIS_CA` the file of the cluster's
/// authority.
public final class RedisClients {
  private static final String URL = System.getenv("REDIS_URL");
  private static final File AUTHORITY = new File(System.getenv("REDIS_CA"));
  private static final ClientOptions OF_LETTUCE =
      ClientOptions.builder()
          .sslOptions(SslOptions.builder().trustManager(AUTHORITY).build())
          .build();

  private RedisClients() {}

  public static void main(String[] arguments) throws Exception {
    trustAuthority();
    jedis();
    lettuce();
    redisson();
    LettuceConnectionFactory factory =
        new LettuceConnectionFactory(
            LettuceConnectionFactory.createRedisConfiguration(URL),
            LettuceClientConfiguration.builder().clientOptions(OF_LETTUCE).useSsl().build());
    factory.afterPropertiesSet();
    try {
      RedisTemplate<String, Object> template = new RedisTemplate<>();
      template.setConnectionFactory(factory);
      template.setKeySerializer(RedisSerializer.string());
      template.setHashKeySerializer(RedisSerializer.string());
      template.afterPropertiesSet();
      sessions(new RedisSessionRepository(template));
      cache(factory);
    } finally {
      factory.destroy();
    }
    System.out.println("Jedis, Lettuce, Redisson, Spring Session and Spring Cache: done");
  }

  private static void jedis() {
    try (Jedis jedis = new Jedis(URI.create(URL))) {
      jedis.mset("jedis:from", "10", "jedis:to", "0");
      jedis.watch("jedis:from");
      Transaction transfer = jedis.multi();
      transfer.decrBy("jedis:from", 3);
      transfer.incrBy("jedis:to", 3);
      expect(List.of(7L, 3L), transfer.exec());
      jedis.zadd("jedis:board", Map.of("ann", 1.5, "bob", 1.0));
      expect(1.5, jedis.zrangeWithScores("jedis:board", -1, -1).getFirst().getScore());
    }
  }

  private static void lettuce() {
    try (RedisClient client = RedisClient.create(RedisURI.create(URL))) {
      client.setOptions(OF_LETTUCE);
      var commands = client.connect().sync();
      commands.del("lettuce:lock");
      expect("OK", commands.set("lettuce:lock", "mine", SetArgs.Builder.nx().px(10_000)));
      expect(null, commands.set("lettuce:lock", "other", SetArgs.Builder.nx()));
      commands.hset("lettuce:user", Map.of("name", "Ann"));
      expect(Map.of("name", "Ann"), commands.hgetall("lettuce:user"));
    }
  }

  private static void redisson() throws Exception {
    Config config = new Config();
    config
        .setPassword(URI.create(URL).getUserInfo().split(":", 2)[1])
        .setSslTrustManagerFactory(trust());
    config
        .useSingleServer()
        .setAddress("rediss://" + URI.create(URL).getHost() + ":" + URI.create(URL).getPort());
    RedissonClient redisson = Redisson.create(config);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      RLock lock = redisson.getLock("redisson:lock");
      RBucket<Integer> count = redisson.getBucket("redisson:count");
      count.set(0);
      Callable<Object> increment =
          () -> {
            lock.lock();
            try {
              count.set(count.get() + 1);
              return true;
            } finally {
              lock.unlock();
            }
          };
      for (Future<Object> each : threads.invokeAll(Collections.nCopies(40, increment))) {
        each.get();
      }
      expect(40, count.get());

      RMapCache<String, String> cache = redisson.getMapCache("redisson:cache");
      cache.put("apples", "red", 1, TimeUnit.MINUTES);
      expect("red", cache.get("apples"));
      RRateLimiter limiter = redisson.getRateLimiter("redisson:limiter");
      limiter.trySetRate(RateType.OVERALL, 2, Duration.ofHours(1));
      expect(List.of(true, false), List.of(limiter.tryAcquire(2), limiter.tryAcquire()));
    } finally {
      redisson.shutdown();
    }
  }

  private static <S extends Session> void sessions(SessionRepository<S> sessions) {
    S session = sessions.createSession();
    session.setAttribute("cart", List.of("apples"));
    sessions.save(session);
    S found = sessions.findById(session.getId());
    String afterSignIn = found.changeSessionId();
    sessions.save(found);
    expect(null, sessions.findById(session.getId()));
    expect(List.of("apples"), sessions.findById(afterSignIn).getAttribute("cart"));
    sessions.deleteById(afterSignIn);
  }

  private static void cache(LettuceConnectionFactory factory) {
    RedisCacheConfiguration minute =
        RedisCacheConfiguration.defaultCacheConfig().entryTtl(Duration.ofMinutes(1));
    Cache prices =
        RedisCacheManager.builder(factory).cacheDefaults(minute).build().getCache("prices");
    prices.invalidate();
    expect(3, prices.get("apples", () -> 3));
    expect(3, prices.get("apples", () -> 4));
    prices.invalidate();
    expect(null, prices.get("apples"));
  }

  private static void expect(Object wanted, Object found) {
    if (!Objects.equals(wanted, found)) {
      throw new IllegalStateException(found + " instead of " + wanted);
    }
  }

  private static TrustManagerFactory trust() throws Exception {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream in = Files.newInputStream(AUTHORITY.toPath())) {
      trusted.setCertificateEntry(
          "gamut", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    return trust;
  }

  private static void trustAuthority() throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust().getTrustManagers(), null);
    SSLContext.setDefault(context);
  }
}
