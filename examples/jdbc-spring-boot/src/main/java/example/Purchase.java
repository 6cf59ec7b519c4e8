package example;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.UUID;

/** The application chooses the key, so saving a purchase twice stores it once. */
@Entity
public class Purchase {

    @Id private UUID id;
    private String article;

    protected Purchase() {}

    Purchase(String article) {
        this.id = UUID.randomUUID();
        this.article = article;
    }

    UUID id() {
        return id;
    }
}
