package com.acme.clinic;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** An entity with loaded and lazy associations. */
@Entity
public class Patient {
  @Id private long id;

  @ElementCollection(fetch = FetchType.EAGER)
  public List<String> allergies = new ArrayList<>();

  @ElementCollection public Set<String> visits = new HashSet<>();

  @ManyToOne(fetch = FetchType.LAZY)
  public @Nullable Patient mother;

  @OneToMany(mappedBy = "mother")
  public Set<Patient> children = new HashSet<>();

  @JdbcTypeCode(SqlTypes.JSON)
  public Map<String, String> notes = new HashMap<>();

  public long getId() {
    return id;
  }

  public void setId(long id) {
    this.id = id;
  }
}
