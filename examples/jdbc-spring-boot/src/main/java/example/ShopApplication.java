package example;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionException;

/** Saves ten purchases a second, and repeats one that has failed. */
@SpringBootApplication
@EnableScheduling
public class ShopApplication {

    private final Purchases purchases;
    private Purchase pending = new Purchase("tea");

    ShopApplication(Purchases purchases) {
        this.purchases = purchases;
    }

    public static void main(String[] args) {
        SpringApplication.run(ShopApplication.class, args);
    }

    @Scheduled(fixedDelay = 100)
    void buy() {
        try {
            purchases.save(pending);
            System.out.println("saved " + pending.id());
            pending = new Purchase("tea");
        } catch (DataAccessException | TransactionException e) {
            // It may have been committed. The next attempt then finds it by its key.
            System.out.println("failed " + pending.id() + ": " + e);
        }
    }
}
